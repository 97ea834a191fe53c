package wasm

import (
	"errors"
	"io"
	"io/fs"

	"github.com/orrery-sim/orrery/sim"
)

// errno is an error number of WASI preview 1. A system call can also fail by a panic with its errno.
type errno uint32

const (
	eAccess       errno = 2
	eAddrInUse    errno = 3
	eAddrNotAvail errno = 4
	eAfNoSupport  errno = 5
	eAgain        errno = 6
	eAlready      errno = 7
	eBadf         errno = 8
	eConnRefused  errno = 14
	eConnReset    errno = 15
	eDestAddrReq  errno = 17
	eExist        errno = 20
	eFault        errno = 21
	eFileBig      errno = 22
	eHostUnreach  errno = 23
	eInProgress   errno = 26
	eInval        errno = 28
	eIO           errno = 29
	eIsConn       errno = 30
	eIsDir        errno = 31
	eLoop         errno = 32
	eMsgSize      errno = 35
	eNameTooLong  errno = 37
	eNoDev        errno = 43
	eNoEnt        errno = 44
	eNoMem        errno = 48
	eNoSpace      errno = 51
	eNoSys        errno = 52
	eNotConn      errno = 53
	eNotDir       errno = 54
	eNotEmpty     errno = 55
	eNotSock      errno = 57
	eNotSup       errno = 58
	eNotTTY       errno = 59
	eNxIO         errno = 60
	ePerm         errno = 63
	ePipe         errno = 64
	eProtoNoSup   errno = 66
	eRange        errno = 68
	eSeekPipe     errno = 70
	eSearch       errno = 71
	eStale        errno = 72
	eTimedOut     errno = 73
)

// linuxErrors are the numbers of the errors on Linux.
var linuxErrors = [...]uint32{
	eAccess: 13, eAddrInUse: 98, eAddrNotAvail: 99, eAfNoSupport: 97, eAgain: 11, eAlready: 114, eBadf: 9, eConnRefused: 111,
	eConnReset: 104, eDestAddrReq: 89, eExist: 17, eFault: 14, eFileBig: 27, eHostUnreach: 113, eInProgress: 115, eInval: 22,
	eIO: 5, eIsConn: 106, eIsDir: 21, eLoop: 40, eMsgSize: 90, eNameTooLong: 36, eNoDev: 19, eNoEnt: 2, eNoMem: 12, eNoSpace: 28,
	eNoSys: 38, eNotConn: 107, eNotDir: 20, eNotEmpty: 39, eNotSock: 88, eNotSup: 95, eNotTTY: 25, eNxIO: 6, ePerm: 1, ePipe: 32,
	eProtoNoSup: 93, eRange: 34, eSeekPipe: 29, eSearch: 3, eStale: 116, eTimedOut: 110,
}

// numberOf returns the error number for an error of the simulator.
func numberOf(err error) errno {
	for _, known := range []struct {
		err error
		errno
	}{
		{nil, 0}, {io.EOF, 0}, {sim.ErrDiskFull, eNoSpace}, {sim.ErrNotExist, eNoEnt}, {fs.ErrExist, eExist}, {sim.ErrStale, eStale},
		{sim.ErrReset, eConnReset}, {sim.ErrRefused, eConnRefused}, {sim.ErrNoSuchHost, eHostUnreach},
		{sim.ErrTimeout, eTimedOut}, {sim.ErrBroken, eTimedOut}, {sim.ErrClosed, ePipe},
	} {
		if errors.Is(err, known.err) {
			return known.errno
		}
	}
	return eIO
}

// must ends a system call that has failed.
func must(e errno) {
	if e != 0 {
		panic(e)
	}
}
