// Linux prints what a program sees of its machine. Without arguments, it needs an empty folder and prints the same on Linux
// and in the simulation. An argument names a case that needs other machines or faults.
package main

import (
	"fmt"
	"log"
	"os"
	"strings"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) > 1 {
		cases[os.Args[1]]()
		return
	}
	for _, part := range []func(){
		opening, names, links, attributes, sizes, locks, mappings, pipes, process, streams, resets, addresses, datagrams,
	} {
		part()
	}
}

// show prints an answer.
func show(question string, answer ...any) {
	for i, a := range answer {
		if err, ok := a.(error); ok { // without addresses and paths
			answer[i] = err.Error()[strings.LastIndex(err.Error(), ": ")+1:]
		}
	}
	fmt.Println(question+":", strings.Join(strings.Fields(fmt.Sprintln(answer...)), " "))
}

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// kept are open files and sockets. The garbage collector would close them at any time, which frees locks and resets connections.
var kept []any

func keep[T any](value T) T {
	kept = append(kept, value)
	return value
}

func failure[T any](_ T, err error) error { return err }
