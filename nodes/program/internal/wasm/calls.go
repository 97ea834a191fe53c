package wasm

import "time"

const nanosecond, microsecond = time.Nanosecond, time.Microsecond

// calls are the functions that programs can import. Others fail with ENOSYS. All but the last two belong to WASI preview 1. Go
// programs use them only in their runtime: their other system calls are in [linuxCalls].
var calls = map[string]call{
	"args_get":          {0, func(g *guest, a []uint64) errno { return g.putTexts(g.args(), a) }},
	"args_sizes_get":    {0, func(g *guest, a []uint64) errno { return g.putSizes(g.args(), a) }},
	"environ_get":       {0, func(g *guest, a []uint64) errno { return g.putTexts(g.env(), a) }},
	"environ_sizes_get": {0, func(g *guest, a []uint64) errno { return g.putSizes(g.env(), a) }},
	"proc_exit":         {0, (*guest).procExit},
	"random_get":        {200 * nanosecond, (*guest).randomGet},
	"clock_time_get":    {50 * nanosecond, (*guest).clockTimeGet},
	"sched_yield":       {0, succeed},
	"poll_oneoff":       {microsecond, (*guest).pollOneoff},

	"fd_prestat_get":          {0, (*guest).fdPrestatGet},
	"fd_prestat_dir_name":     {0, (*guest).fdPrestatDirName},
	"path_open":               {3 * microsecond, (*guest).pathOpen},
	"fd_close":                {microsecond, (*guest).fdClose},
	"fd_fdstat_get":           {100 * nanosecond, (*guest).fdFdstatGet},
	"fd_fdstat_set_flags":     {100 * nanosecond, succeed},
	"fd_filestat_get":         {500 * nanosecond, (*guest).fdFilestatGet},
	"fd_filestat_set_size":    {microsecond, (*guest).fdFilestatSetSize},
	"fd_filestat_set_times":   {microsecond, succeed},
	"path_filestat_get":       {microsecond, (*guest).pathFilestatGet},
	"path_filestat_set_times": {microsecond, succeed},
	"path_create_directory":   {2 * microsecond, (*guest).pathCreateDirectory},
	"path_unlink_file":        {2 * microsecond, (*guest).pathUnlinkFile},
	"path_remove_directory":   {2 * microsecond, (*guest).pathRemoveDirectory},
	"path_rename":             {2 * microsecond, (*guest).pathRename},
	"fd_readdir":              {2 * microsecond, (*guest).fdReaddir},
	"fd_seek":                 {100 * nanosecond, (*guest).fdSeek},
	"fd_tell":                 {100 * nanosecond, (*guest).fdTell},
	"fd_sync":                 {microsecond, (*guest).fdSync},
	"fd_datasync":             {microsecond, (*guest).fdSync},
	"fd_advise":               {0, succeed},
	"fd_read":                 {2 * microsecond, (*guest).fdRead},
	"fd_pread":                {2 * microsecond, (*guest).fdPread},
	"fd_write":                {2 * microsecond, (*guest).fdWrite},
	"fd_pwrite":               {2 * microsecond, (*guest).fdPwrite},

	"linux": {0, (*guest).linux},
	"stall": {0, (*guest).stall},
}

func succeed(*guest, []uint64) errno { return 0 }
