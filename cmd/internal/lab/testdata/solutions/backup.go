package main

import "time"

func backup(n *Node) func(Message) {
	const silence = 400 * time.Millisecond
	type waiting struct {
		version int
		answer  func()
	}
	type message struct {
		Boot    int64
		Version int
		Data    store `json:",omitempty"`
	}
	var (
		role, data, version = "joining", store{}, 0
		boot, primaryBoot   = time.Now().UnixNano(), int64(0)
		heard               time.Time // from the other node
		queue               []waiting
		other               = n.Others[0]
	)
	release := func(confirmed int) {
		for ; len(queue) > 0 && queue[0].version <= confirmed; queue = queue[1:] {
			queue[0].answer()
		}
	}
	tick := func() {
		isAlone := time.Since(heard) > silence
		switch {
		case role == "joining":
			n.Send(other, "join", message{Boot: boot})
		case role == "backup" && isAlone && bug != "never-takes-over":
			role = "primary"
		case role == "primary":
			if n.Send(other, "state", message{boot, version, data}); isAlone && bug != "waits-for-backup" {
				release(version)
			}
		}
	}
	if bug == "n0-always-leads" && n.Name == "n0" {
		role = "primary"
	}
	tick()
	n.Every(50*time.Millisecond, tick)
	return func(m Message) {
		if m.From != other {
			if role == "primary" && m.Type == "read" && bug == "reads-unconfirmed" {
				data.apply(n, m)()
			} else if role != "primary" {
				n.Refuse(m, Unavailable)
			} else {
				version++
				queue = append(queue, waiting{version, data.apply(n, m)})
				if tick(); bug == "answers-early" {
					release(version)
				}
			}
			return
		}
		var f message
		m.Decode(&f)
		heard = time.Now()
		switch m.Type {
		case "join":
			if role == "joining" && n.Name == "n0" || role == "backup" && f.Boot > primaryBoot {
				role = "primary"
			}
		case "state":
			if role == "primary" && bug != "n0-always-leads" || role == "primary" && n.Name == "n0" {
				return
			}
			if role != "backup" || f.Version > version {
				role, primaryBoot, version, data = "backup", f.Boot, f.Version, store{}
				for key, value := range f.Data {
					data[key] = value
				}
			}
			n.Send(other, "confirm", message{Version: version})
		case "confirm":
			release(f.Version)
		}
	}
}
