package local

import (
	"encoding/json"
	"os"
	"path/filepath"
)

// ReplaceFile writes a file whole or not at all. It makes the folder if that is missing.
func ReplaceFile(path string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(path+".new", content, 0o644); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

// ReplaceJSON is [ReplaceFile] for a value, which it writes as indented JSON.
func ReplaceJSON(path string, value any) error {
	text, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	return ReplaceFile(path, append(text, '\n'))
}
