package main

import (
	"io"
	"net"
	"os"
	"syscall"
	"time"
)

// settle lets Linux deliver what was sent over the loopback interface.
func settle() { time.Sleep(50 * time.Millisecond) }

func connected(network, address string) (client, server net.Conn) {
	l := must(net.Listen(network, address))
	defer l.Close()
	client = keep(must(net.Dial(network, l.Addr().String())))
	return client, keep(must(l.Accept()))
}

func tcpPair() (client, server *net.TCPConn) {
	a, b := connected("tcp", "127.0.0.1:0")
	return a.(*net.TCPConn), b.(*net.TCPConn)
}

// receive returns the text of one read, or its error.
func receive(c net.Conn) any {
	settle()
	check(c.SetReadDeadline(time.Now().Add(100 * time.Millisecond)))
	b := make([]byte, 100)
	n, err := c.Read(b)
	if err != nil {
		return err
	}
	return string(b[:n])
}

func send(c net.Conn, text string) error {
	defer settle()
	return failure(io.WriteString(c, text))
}

func option(c syscall.Conn, level, name int) (value int) {
	check(must(c.SyscallConn()).Control(func(fd uintptr) { value = must(syscall.GetsockoptInt(int(fd), level, name)) }))
	return value
}

func streams() {
	a, b := tcpPair()
	show("a read without data", receive(a))
	show("two writes, one read", send(a, "one"), send(a, "two"), receive(b))
	show("buffers", must((&net.Buffers{[]byte("a"), []byte("b")}).WriteTo(a)), receive(b))
	show("send a file", must(io.Copy(a, open("old", 0))), receive(b))
	check(a.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: 7 * time.Second, Count: 3}))
	show("keepalive", option(a, syscall.SOL_SOCKET, syscall.SO_KEEPALIVE), option(a, syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE),
		option(a, syscall.IPPROTO_TCP, syscall.TCP_KEEPCNT), option(b, syscall.IPPROTO_TCP, syscall.TCP_KEEPINTVL))
	c, d := tcpPair()
	check(send(a, "passed on"))
	check(a.CloseWrite())
	show("a proxy", must(io.Copy(c, b)), receive(d))
	show("half closed", receive(b), send(b, "back"), receive(a), send(a, "x"))
	check(c.CloseRead())
	show("closed for reading", receive(c))
	copied := must(net.FileConn(keep(must(c.File()))))
	check(c.Close())
	show("a copied socket", send(copied, "copy"), receive(d))
	a, _ = tcpPair()
	check(a.SetWriteDeadline(time.Now().Add(200 * time.Millisecond)))
	show("a full buffer", failure(a.Write(make([]byte, 32<<20))))
}

func resets() {
	a, b := tcpPair()
	check(b.Close())
	show("a peer that has closed", receive(a), send(a, "x"), send(a, "x"))
	a, b = tcpPair()
	check(send(a, "unread"))
	check(b.Close())
	show("a peer that has not read", receive(a), receive(a), send(a, "x"))
	a, b = tcpPair()
	check(b.SetLinger(0))
	check(b.Close())
	settle()
	show("a peer that does not linger", send(a, "x"), send(a, "x"))
	c, d := connected("unix", "socket")
	show("a Unix socket", send(c, "hello"), receive(d), c.RemoteAddr(), d.Close(), receive(c), send(c, "x"))
}

func addresses() {
	a, b := tcpPair()
	show("addresses", a.LocalAddr().String() == b.RemoteAddr().String(), b.LocalAddr().(*net.TCPAddr).IP)
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	show("a port in use", failure(net.Listen("tcp", l.Addr().String())))
	_, port, _ := net.SplitHostPort(l.Addr().String())
	show("the same port on another address", failure(net.Listen("tcp", "127.0.0.2:"+port)))
	closed := make(chan error)
	time.AfterFunc(time.Millisecond, func() { closed <- l.Close() })
	accepted := failure(l.Accept())
	check(<-closed) // Accept can return while the socket is still open
	show("a closed listener", accepted, failure(net.Dial("tcp", l.Addr().String())))
	unixListener := must(net.Listen("unix", "kept")).(*net.UnixListener)
	unixListener.SetUnlinkOnClose(false)
	show("the file of a socket", must(os.Stat("kept")).Mode().Type(), unixListener.Close())
	show("a stale socket", failure(net.Dial("unix", "kept")), failure(net.Listen("unix", "kept")), failure(net.Dial("unix", "none")))
}

func datagrams() {
	server := must(net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	client := must(net.Dial("udp", server.LocalAddr().String()))
	show("two datagrams", send(client, "one"), send(client, "two"), receive(server))
	n, _, flags, from, err := server.ReadMsgUDP(make([]byte, 2), nil)
	show("a short buffer", n, flags&syscall.MSG_TRUNC != 0, from.String() == client.LocalAddr().String(), err)
	show("an answer", must(server.WriteTo([]byte("back"), from)), receive(client))
	show("the longest datagram", failure(client.Write(make([]byte, 65507))), failure(client.Write(make([]byte, 65508))))
	check(server.Close())
	show("a closed port", send(client, "x"), receive(client))
	log := must(net.ListenUnixgram("unixgram", &net.UnixAddr{Name: "log"}))
	show("Unix datagrams", send(must(net.Dial("unixgram", "log")), "line"), receive(log))
}
