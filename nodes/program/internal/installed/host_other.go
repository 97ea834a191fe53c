//go:build !linux

package installed

import (
	"fmt"
	"runtime"
)

func thisHost() (host, error) {
	return nil, fmt.Errorf("installed servers need the sandbox of Linux, and this is %s\n"+
		"hint: run Orrery in a Linux container or virtual machine that has Go, gcc and the servers", runtime.GOOS)
}
