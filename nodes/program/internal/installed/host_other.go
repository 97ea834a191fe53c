//go:build !linux

package installed

import (
	"fmt"
	"runtime"
)

func thisHost() (host, error) {
	return nil, fmt.Errorf("installed servers need Linux, and this is %s\n"+
		"hint: run Orrery in a Linux container that has Go, gcc and the servers", runtime.GOOS)
}
