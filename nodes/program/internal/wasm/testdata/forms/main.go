// Command forms enters functions in all the ways that Go has: by jumps, after a switch of goroutines, on a stack that has grown,
// and after a panic. It prints what they compute.
package main

import (
	"fmt"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"time"
)

type tree struct {
	left, right *tree
	weight      int
}

var heaviest *tree

func grow(depth int) *tree {
	if depth == 0 {
		return nil
	}
	t := &tree{left: grow(depth - 1), right: grow(depth - 1), weight: depth}
	if heaviest == nil || t.weight > heaviest.weight {
		heaviest = t
	}
	return t
}

func (t *tree) sum() int {
	if t == nil {
		return 0
	}
	return t.weight + t.left.sum() + t.right.sum()
}

// deep keeps a pointer into a stack that moves.
func deep(n int, total *int) {
	var own [20]int
	if own[n%len(own)] = n; n > 0 {
		deep(n-1, &own[0])
	}
	*total += own[0] + own[n%len(own)]
}

func large(n int) (sum int) {
	var frame [2000]int
	for i := range frame {
		frame[i] = i * n
	}
	runtime.Gosched()
	for _, x := range frame {
		sum += x
	}
	return sum
}

// redirect changes a pointer on its stack through another one, between two uses.
//
//go:noinline
func redirect(a, b *tree) int {
	through := identity(&a)
	first := a.weight
	*through = b
	return 100*first + a.weight
}

//go:noinline
func identity(p **tree) **tree { return p }

func recovers(t *tree, list []int, divisor int) (result string) {
	for range 2 { // not an open-coded defer
		defer func() {
			if cause := recover(); cause != nil {
				result = cause.(error).Error()
			}
		}()
	}
	if t.weight+list[2]/divisor > 0 {
		return "no panic"
	}
	return "not positive"
}

func recoversInline(t *tree) (weight int) {
	defer func() {
		if recover() != nil {
			weight = -1
		}
	}()
	return t.left.weight
}

func collatz(limit int) (longest int) {
outer:
	for start := 1; ; start++ {
		for n, steps := start, 0; n != 1; steps++ {
			switch {
			case start == limit:
				break outer
			case n%2 == 0:
				n /= 2
			default:
				n = 3*n + 1
			}
			longest = max(longest, steps+1)
		}
	}
	return longest
}

func main() {
	sums := make(chan int)
	var all sync.WaitGroup
	for i := range 4 {
		all.Go(func() {
			for range 20 {
				sums <- grow(8 + i).sum()
				time.Sleep(time.Millisecond)
			}
		})
	}
	go func() {
		all.Wait()
		close(sums)
	}()
	total := 0
	for sum := range sums {
		if total += sum; total%7 == 0 {
			runtime.GC()
		}
	}
	println("trees", total, heaviest.weight)
	total = 0
	deep(5000, &total)
	println("stacks", total, large(3), redirect(&tree{weight: 1}, &tree{weight: 2}))
	println(recovers(nil, nil, 1))
	println(recovers(heaviest, nil, 1))
	println(recovers(heaviest, make([]int, 3), 0))
	println(recovers(heaviest, make([]int, 3), 1), recoversInline(&tree{}), recoversInline(heaviest))
	_, err := fmt.Fscan(strings.NewReader(""), &total) // it recovers in a function whose call of deferreturn follows a nop
	println(err.Error())
	println("loops", reflect.ValueOf(collatz).Call([]reflect.Value{reflect.ValueOf(10_000)})[0].Int())
}
