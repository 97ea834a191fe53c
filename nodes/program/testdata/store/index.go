package main

import (
	"log"
	"os"
	"time"
)

// index writes a file without a sync, and then a synced one that says that the first exists.
func index() {
	if _, err := os.Stat("/data/ready"); err == nil {
		if content, _ := os.ReadFile("/data/index"); len(content) == 0 {
			log.Fatal("the index is empty")
		}
	} else {
		must(os.Mkdir("/data", 0o755))
		must(os.WriteFile("/data/index", []byte("1"), 0o644))
		ready, err := os.Create("/data/ready")
		must(err)
		must(ready.Sync())
	}
	time.Sleep(time.Hour)
}
