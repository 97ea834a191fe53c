package main

import (
	"math/rand/v2"
	"time"
)

type entry struct {
	Term    int
	Request *Message `json:",omitempty"` // nil in the first entry of a leader
}

// change is a record of the journal.
type change struct {
	Term    int
	Vote    string
	Keep    int     // entries before the new ones
	Entries []entry `json:",omitempty"`
}

type raftMessage struct {
	Term            int
	Length, Last    int     // of the log before the entries, and the term of its last entry
	Entries         []entry `json:",omitempty"`
	Committed       int     `json:",omitempty"`
	Granted, Stored bool    `json:",omitempty"`
}

type raft struct {
	*Node
	term        int
	vote, role  string
	log         []entry
	committed   int
	data        store
	deadline    time.Time
	votes       map[string]bool
	next, match map[string]int
}

func replicatedLog(n *Node) func(Message) {
	r := &raft{Node: n, role: "follower", data: store{}}
	for _, c := range Recover[change](n) {
		r.term, r.vote, r.log = c.Term, c.Vote, append(r.log[:c.Keep], c.Entries...)
	}
	r.wait()
	n.Every(100*time.Millisecond, func() {
		if r.role == "leader" {
			r.replicate()
		}
	})
	r.watch()
	return r.handle
}

func (r *raft) wait() {
	r.deadline = time.Now().Add(time.Duration(300+rand.IntN(300)) * time.Millisecond)
}

func (r *raft) watch() {
	if !time.Now().Before(r.deadline) {
		if r.wait(); r.role != "leader" {
			r.term, r.vote, r.role, r.votes = r.term+1, r.Name, "candidate", map[string]bool{r.Name: true}
			r.save(len(r.log))
			for _, to := range r.Others {
				r.Send(to, "vote", raftMessage{Term: r.term, Length: len(r.log), Last: r.termAt(len(r.log))})
			}
		}
	}
	r.After(time.Until(r.deadline), r.watch)
}

func (r *raft) termAt(length int) int {
	if length == 0 {
		return 0
	}
	return r.log[length-1].Term
}

func (r *raft) save(keep int, entries ...entry) {
	if r.log = append(r.log[:keep], entries...); bug != "keeps-in-memory" {
		r.Save(change{r.term, r.vote, keep, entries})
	}
}

func (r *raft) replicate() {
	for _, to := range r.Others {
		next := r.next[to]
		entries := r.log[next:min(len(r.log), next+20)]
		r.Send(to, "append", raftMessage{Term: r.term, Length: next, Last: r.termAt(next), Entries: entries, Committed: r.committed})
	}
}

func (r *raft) commit(length int) {
	for ; r.committed < length; r.committed++ {
		if request := r.log[r.committed].Request; request != nil {
			if answer := r.data.apply(r.Node, *request); r.role == "leader" && r.log[r.committed].Term == r.term {
				answer()
			}
		}
	}
}

func (r *raft) serve(m Message) {
	switch {
	case r.role != "leader":
		r.Refuse(m, Unavailable)
	case m.Type == "read" && bug == "reads-locally":
		r.data.apply(r.Node, m)()
	default:
		r.save(len(r.log), entry{r.term, &m})
		if r.replicate(); bug == "answers-before-commit" {
			r.commit(len(r.log))
		}
	}
}

func (r *raft) handle(m Message) {
	if m.From[0] == 'c' {
		r.serve(m)
		return
	}
	var f raftMessage
	m.Decode(&f)
	if f.Term > r.term {
		r.term, r.vote, r.role = f.Term, "", "follower"
		r.save(len(r.log))
	}
	switch {
	case m.Type == "vote":
		r.judge(m.From, f)
	case m.Type == "append":
		r.Send(m.From, "appended", r.follow(f))
	case f.Term < r.term:
	case m.Type == "voted" && r.role == "candidate" && f.Granted:
		if r.votes[m.From] = true; len(r.votes) > len(r.All)/2 {
			r.lead()
		}
	case m.Type == "appended" && r.role == "leader":
		r.confirm(m.From, f)
	}
}

func (r *raft) judge(candidate string, f raftMessage) {
	last := r.termAt(len(r.log))
	isNew := f.Last > last || f.Last == last && f.Length >= len(r.log) || bug == "votes-for-old-logs"
	granted := f.Term == r.term && isNew && (r.vote == "" || r.vote == candidate)
	if granted {
		r.vote = candidate
		r.save(len(r.log))
		r.wait()
	}
	r.Send(candidate, "voted", raftMessage{Term: r.term, Granted: granted})
}

func (r *raft) lead() {
	r.role, r.next, r.match = "leader", map[string]int{}, map[string]int{}
	for _, to := range r.Others {
		r.next[to] = len(r.log)
	}
	r.save(len(r.log), entry{Term: r.term})
	r.replicate()
}

func (r *raft) follow(f raftMessage) raftMessage {
	if f.Term < r.term {
		return raftMessage{Term: r.term}
	}
	r.role = "follower"
	r.wait()
	if f.Length > len(r.log) || r.termAt(f.Length) != f.Last {
		return raftMessage{Term: r.term, Length: min(r.committed, max(f.Length-1, 0))}
	}
	for i, e := range f.Entries {
		if at := f.Length + i; at == len(r.log) || r.log[at].Term != e.Term {
			r.save(at, f.Entries[i:]...)
			break
		}
	}
	length := f.Length + len(f.Entries)
	r.commit(min(f.Committed, length))
	return raftMessage{Term: r.term, Length: length, Stored: true}
}

func (r *raft) confirm(follower string, f raftMessage) {
	if r.next[follower] = max(f.Length, r.match[follower]); !f.Stored {
		return
	}
	r.match[follower] = r.next[follower]
	copies := 1
	for _, length := range r.match {
		if length >= f.Length {
			copies++
		}
	}
	if copies > len(r.All)/2 && r.termAt(f.Length) == r.term {
		r.commit(f.Length)
	}
}
