package installed

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// image is the content of a data folder. Each folder stands before its files.
type image []file

type file struct {
	name     string
	isFolder bool
	content  []byte
}

// readImage reads a data folder whose server has ended.
func readImage(folder string) (content image, err error) {
	root, err := os.OpenRoot(folder)
	if err != nil {
		return nil, err
	}
	err = fs.WalkDir(root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
		case entry.IsDir():
			content = append(content, file{name: name, isFolder: true})
		case entry.Type().IsRegular():
			f := file{name: name}
			f.content, err = root.ReadFile(name)
			content = append(content, f)
		}
		return err
	})
	return content, errors.Join(err, root.Close())
}

// with returns the image with a file that is new or replaced.
func (m image) with(name, text string) image {
	others := slices.DeleteFunc(slices.Clone(m), func(f file) bool { return f.name == name })
	return append(others, file{name: name, content: []byte(text)})
}

// cachedImage returns the image with a digest from the user's cache folder. It builds one that is missing or damaged.
func cachedImage(digest string, build func() (image, error)) (image, error) {
	packed, err := cached("data-"+digest, func() ([]byte, error) {
		content, err := build()
		if err != nil {
			return nil, err
		}
		var packed bytes.Buffer
		err = content.pack(&packed)
		return packed.Bytes(), err
	})
	if err != nil {
		return nil, err
	}
	return unpack(packed)
}

func unpack(packed []byte) (content image, err error) {
	unpacked, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	for archive := tar.NewReader(unpacked); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			_, err = io.Copy(io.Discard, unpacked) // the checksum is at the end
			return content, err
		}
		if err != nil {
			return nil, err
		}
		if !filepath.IsLocal(header.Name) {
			return nil, tar.ErrInsecurePath
		}
		var data bytes.Buffer
		data.Grow(int(min(header.Size, 1<<20)) + bytes.MinRead)
		if _, err := data.ReadFrom(archive); err != nil {
			return nil, err
		}
		content = append(content, file{header.Name, header.Typeflag == tar.TypeDir, data.Bytes()})
	}
}

func (m image) pack(to io.Writer) error {
	packed, err := gzip.NewWriterLevel(to, gzip.BestSpeed)
	if err != nil {
		return err
	}
	archive := tar.NewWriter(packed)
	for _, f := range m {
		header := &tar.Header{Name: f.name, Size: int64(len(f.content))}
		if f.isFolder {
			header.Typeflag = tar.TypeDir
		}
		if err := archive.WriteHeader(header); err != nil {
			return err
		}
		if _, err := archive.Write(f.content); err != nil {
			return err
		}
	}
	return errors.Join(archive.Close(), packed.Close())
}
