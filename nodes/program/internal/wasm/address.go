package wasm

import (
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/orrery-sim/orrery/sim"
)

// Address families.
const (
	familyUnix = 1
	familyIPv4 = 2
	familyIPv6 = 10
)

// ip is an address in 16 bytes. The nodes of a world have the addresses 10.0.0.1, 10.0.0.2 and so on, in
// the order in which they were added.
type ip [16]byte

// endpoint is the address of a socket.
type endpoint struct {
	ip   ip
	port uint16
	path string // of a Unix socket, instead of the others
}

func v4(a, b, c, d byte) ip { return ip{10: 0xff, 11: 0xff, 12: a, 13: b, 14: c, 15: d} }

func (a ip) String() string { return fmt.Sprintf("%d.%d.%d.%d", a[12], a[13], a[14], a[15]) }

func (a ip) isV4() bool       { return a == v4(a[12], a[13], a[14], a[15]) }
func (a ip) isAny() bool      { return a == ip{} || a == v4(0, 0, 0, 0) }
func (a ip) isLoopback() bool { return a == ip{15: 1} || a == v4(127, a[13], a[14], a[15]) }

// number returns the address of the node with an index in World.Nodes.
func number(i int) ip {
	i++
	return v4(10, byte(i>>16), byte(i>>8), byte(i))
}

func ipOf(n *sim.Node) ip {
	for i, other := range n.World().Nodes() {
		if other == n {
			return number(i)
		}
	}
	return ip{}
}

// nodeAt returns the node with an address, or nil.
func (g *guest) nodeAt(a ip) *sim.Node {
	if a.isAny() || a.isLoopback() {
		return g.p.Node()
	}
	i := int(a[13])<<16 | int(a[14])<<8 | int(a[15]) - 1
	if nodes := g.p.World().Nodes(); i >= 0 && i < len(nodes) && a == number(i) {
		return nodes[i]
	}
	return nil
}

// hosts returns the content of /etc/hosts.
func (g *guest) hosts() string {
	var s strings.Builder
	s.WriteString("127.0.0.1 localhost\n")
	for i, n := range g.p.World().Nodes() {
		fmt.Fprintf(&s, "%s %s\n", number(i), n.Name())
	}
	for _, h := range g.options.Hosts {
		fmt.Fprintf(&s, "%s %s\n", ipOf(g.p.World().Lookup(h.Node)), h.Name)
	}
	return s.String()
}

// sourceFor returns the address from which the machine sends to another one.
func (g *guest) sourceFor(to ip) ip {
	switch {
	case to.isLoopback() && to.isV4():
		return v4(127, 0, 0, 1)
	case to.isLoopback():
		return to
	}
	return ipOf(g.p.Node())
}

// endpointAt reads a struct sockaddr.
func (g *guest) endpointAt(address, size uint64) endpoint {
	b := g.at(address, size)
	if len(b) < 2 {
		panic(eInval)
	}
	switch family := order.Uint16(b); {
	case family == familyUnix && len(b) > 2 && b[2] == 0: // an abstract name
		return endpoint{path: string(b[2:])}
	case family == familyUnix:
		path, _, _ := strings.Cut(string(b[2:]), "\x00")
		return endpoint{path: path}
	case family == familyIPv4 && len(b) >= 8:
		return endpoint{ip: v4(b[4], b[5], b[6], b[7]), port: binary.BigEndian.Uint16(b[2:])}
	case family == familyIPv6 && len(b) >= 24:
		return endpoint{ip: ip(b[8:]), port: binary.BigEndian.Uint16(b[2:])}
	}
	panic(eAfNoSupport)
}

// putEndpoint writes a struct sockaddr. The number at sizeAt is its room before, and its size afterwards.
func (g *guest) putEndpoint(address, sizeAt uint64, family uint16, e endpoint) {
	if address == 0 {
		return
	}
	b := order.AppendUint16(nil, family)
	switch family {
	case familyUnix:
		if b = append(b, e.path...); e.path != "" && e.path[0] != 0 {
			b = append(b, 0)
		}
	case familyIPv4:
		b = append(append(binary.BigEndian.AppendUint16(b, e.port), e.ip[12:]...), make([]byte, 8)...)
	default:
		b = append(append(append(binary.BigEndian.AppendUint16(b, e.port), 0, 0, 0, 0), e.ip[:]...), 0, 0, 0, 0)
	}
	copy(g.at(address, uint64(order.Uint32(g.at(sizeAt, 4)))), b)
	g.put32(sizeAt, uint32(len(b)))
}
