package sim

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// Purposes of random draws. Each has its own stream, so switching on a fault does not
// change any latency.
const (
	drawTime uint64 = iota + 1
	drawError
	drawCrash
	drawRot
	drawDelay
	drawCorruption
)

// operation is one call on a disk. Its time and ordinal select its random streams.
type operation struct {
	disk       *Disk
	p          *Proc
	verb, name string
	bytes      int64
	at         int64
	ordinal    uint64
	startEvent uint64 // number of its KindDisk event; 0 if there is none yet
}

func (d *Disk) operation(p *Proc, verb, name string, bytes int64) operation {
	if now := d.node.w.now; d.at != now {
		d.at, d.ordinal = now, 0
	}
	d.ordinal++
	if p != nil {
		d.node.use(useOf(verb))
	}
	return operation{disk: d, p: p, verb: verb, name: name, bytes: bytes, at: d.at, ordinal: d.ordinal}
}

// rand returns a random stream for one purpose. It depends only on the time and on the
// number of operations before it at this instant. So an additional operation, earlier or on
// another disk, changes nothing here.
func (o *operation) rand(purpose uint64) Rand {
	return rand3(o.disk.node.w.draws, o.disk.key+purpose, uint64(o.at), o.ordinal)
}

// fails draws whether an injected fault with this probability hits the operation.
func (o *operation) fails(chance float64) bool {
	if chance == 0 {
		return false
	}
	r := o.rand(drawError)
	return r.Bool(chance)
}

// diskTime is how long an operation takes.
type diskTime struct {
	latency  time.Duration // without faults
	transfer time.Duration // without faults; the device transfers for one operation at a time
	extra    time.Duration // added by faults
}

// time returns how long the device needs to transfer this many bytes.
func (o *operation) time(d *Dist, bytes int64) diskTime {
	t := diskTime{extra: o.extraDelay()}
	if !d.IsZero() {
		r := o.rand(drawTime)
		t.latency = d.Sample(&r)
	}
	if bw := o.disk.config.Bandwidth; bw > 0 {
		t.transfer = time.Duration(bytes * billion / bw)
	}
	return t
}

// extraDelay returns the delay that the faults on the disk add.
func (o *operation) extraDelay() time.Duration {
	if len(o.disk.effects) == 0 {
		return 0
	}
	extra := time.Duration(0)
	r := o.rand(drawDelay)
	for _, e := range o.disk.effects {
		if f := &e.fault; f.Delay > 0 && r.Bool(orDefault(f.DelayRate, 1)) {
			extra = min(extra+f.Delay, longestDelay)
		}
	}
	return extra
}

// maybeCorrupt returns b, or with the given probability a copy with 1 to 8 wrong bytes in a
// row.
func (o *operation) maybeCorrupt(b []byte, chance float64) []byte {
	if chance == 0 || len(b) == 0 {
		return b
	}
	r := o.rand(drawCorruption)
	if !r.Bool(chance) {
		return b
	}
	const most = 8
	wrong := append([]byte(nil), b...)
	from := r.IntN(len(b))
	length := 1 + r.IntN(min(most, len(b)-from))
	for i := from; i < from+length; i++ {
		wrong[i] ^= byte(1 + r.IntN(0xff))
	}
	o.disk.emitNote("silent corruption: "+o.verb+" "+o.name, uint64(from), uint64(length))
	return wrong
}

// running is an operation that takes time. A fault that begins or ends meanwhile changes how
// long it still takes.
type running struct {
	p        *Proc
	cause    uint64        // its KindDisk event
	onDevice bool          // it uses the device, not only the cache
	left     time.Duration // without faults
	extra    time.Duration // added by faults, at the end
	since    int64         // when left and extra were true
}

// wait lets the time of an operation pass.
func (o *operation) wait(t diskTime, onDevice bool) {
	d, p := o.disk, o.p
	if t != (diskTime{}) {
		r := running{p: p, cause: o.startEvent, onDevice: onDevice, left: t.latency + t.transfer, extra: t.extra, since: p.w.now}
		p.w.wakeAfter(r.remaining(d.total.Slow), p)
		d.running = append(d.running, r)
		p.park()
		d.removeRunning(p)
	}
	p.onKill = nil
}

func (r *running) remaining(slow float64) time.Duration {
	return slowed(r.left, slow) + min(r.extra, math.MaxInt64/4)
}

func slowed(t time.Duration, slow float64) time.Duration {
	if slow == 1 {
		return t
	}
	return time.Duration(min(float64(float64(t)*slow), math.MaxInt64/2))
}

func (d *Disk) removeRunning(p *Proc) {
	d.running = slices.DeleteFunc(d.running, func(r running) bool { return r.p == p })
}

// changeSpeed applies a new factor, and a new limit for the delays that faults add, to the
// operations in flight.
func (d *Disk) changeSpeed(before, after float64, maxExtra time.Duration) {
	w := d.node.w
	cause := w.cause
	for i := range d.running {
		r := &d.running[i]
		if r.p.wake == 0 || before == after && r.extra <= maxExtra {
			continue // it ends when the node resumes, or nothing changes
		}
		passed := time.Duration(w.now - r.since)
		if work := slowed(r.left, before); passed < work {
			r.left -= time.Duration(float64(passed) / before)
		} else {
			r.left, r.extra = 0, r.extra-(passed-work)
		}
		r.extra, r.since = min(r.extra, maxExtra), w.now
		w.cancel(r.p.wake)
		w.cause = r.cause
		w.wakeAfter(r.remaining(after), r.p)
	}
	w.cause = cause
}

// The names of the calls that sync. Those that wait for the device are committed together.
const (
	callSync    = "File.Sync"
	callSyncDir = "SyncDir"
)

func syncs(p *Proc) bool { return p.blocked == callSync || p.blocked == callSyncDir }

// useDevice waits for its turn at the device, in FIFO order, and then uses it.
func (o *operation) useDevice(call string, t diskTime) {
	d, p := o.disk, o.p
	if t == (diskTime{}) && d.users == 0 {
		return
	}
	o.startBlocking(call)
	if d.users > 0 {
		p.wait(&d.queue, call, forever) // release has counted p as a user
		if syncs(p) {
			d.groupTransfer += t.transfer
			t.transfer = d.groupTransfer
		}
	} else {
		d.users = 1
	}
	o.wait(t, true)
	d.release()
}

// startBlocking must be called before the operation takes time.
func (o *operation) startBlocking(call string) {
	o.p.willBlock(call)
	o.emitStart()
	o.p.w.cause = o.startEvent
	o.p.onKill = o.disk
}

// release passes the device to the next process in the queue. If that one syncs, all waiting
// syncs start with it: a group commit, as in the journals of ext4 and of databases.
func (d *Disk) release() {
	if d.users--; d.users > 0 {
		return // others of the group are not done
	}
	d.groupTransfer = 0
	first := d.queue.wakeFirst()
	if first == nil {
		return
	}
	d.users = 1
	if !syncs(first) {
		return
	}
	for p := d.queue.head; p != nil; {
		next := p.next
		if syncs(p) {
			d.queue.wake(p)
			d.users++
		}
		p = next
	}
}

// killed releases the device if the killed process was using it.
func (d *Disk) killed(p *Proc) {
	uses := p.wokenFrom != nil // its turn has come, and it has not run yet
	for i := range d.running {
		uses = uses || d.running[i].p == p && d.running[i].onDevice
	}
	d.removeRunning(p)
	if uses {
		d.release()
	}
}

func (o *operation) emitStart() {
	w := o.disk.node.w
	f := fact{
		kind: KindDisk, node: o.disk.node, cause: w.cause, arg: uint64(o.bytes),
		sum: mix(hashString(o.verb), hashString(o.name)),
	}
	if len(w.observers) != 0 {
		f.text = o.verb + " " + o.name
	}
	o.startEvent = w.emit(&f)
}

// finish emits the KindDiskEnd event and adds context to the error. An operation that took
// no time and succeeded has no events.
func (o *operation) finish(err error) error {
	if err == nil && o.startEvent == 0 {
		o.p.passMoment(o.verb, o.name)
		return nil
	}
	if o.startEvent == 0 {
		o.emitStart()
	}
	w := o.disk.node.w
	f := fact{kind: KindDiskEnd, node: o.disk.node, cause: w.cause, arg: o.startEvent, since: o.at}
	if len(w.observers) != 0 {
		f.text = o.verb + " " + o.name
	}
	if err != nil {
		f.body, f.sum = err, hashString(err.Error())
		err = fmt.Errorf("%s %s: %w", o.verb, o.name, err)
	}
	w.emit(&f)
	if err == nil {
		o.p.passMoment(o.verb, o.name)
	}
	return err
}

// The verb of a sync, and its object if that is no file.
const (
	verbSync       = "sync"
	wholeDirectory = "directory"
)

// EndsSync reports whether the event is the successful end of [File.Sync].
func (e *Event) EndsSync() bool {
	name, isSync := strings.CutPrefix(e.Text, verbSync+" ")
	return e.Kind == KindDiskEnd && isSync && name != wholeDirectory && e.Body == nil
}
