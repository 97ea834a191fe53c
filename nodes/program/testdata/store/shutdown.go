package main

import (
	"encoding/json"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// keepLists loads the lists, and saves them 50 ms after SIGTERM. It forgets the third element of each.
func (d *data) keepLists() {
	if saved, err := os.ReadFile("/lists"); err == nil {
		must(json.Unmarshal(saved, &d.lists))
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	go func() {
		<-stop
		d.Lock()
		time.Sleep(50 * time.Millisecond)
		for key, list := range d.lists {
			if len(list) > 2 {
				d.lists[key] = append(list[:2], list[3:]...)
			}
		}
		saved, err := json.Marshal(d.lists)
		must(err)
		must(os.WriteFile("/lists", saved, 0o644))
		os.Exit(0)
	}()
}
