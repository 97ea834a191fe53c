// Peer speaks the protocols of release 0.3, as a client program or as the node of a lab. It prints what it gets, and
// gives all kinds of answers in turn. It stands for the programs of users, so its answers never change.
package main

import (
	"bufio"
	"encoding/json"
	"os"
	"strings"
	"time"
)

type object = map[string]any

func main() {
	answer := node
	if len(os.Args) > 1 && os.Args[1] == "server" {
		time.Sleep(time.Hour)
	} else if len(os.Args) > 1 {
		answer = client
		send(object{"type": "ready"})
	}
	for lines, turn := bufio.NewScanner(os.Stdin), 0; lines.Scan(); turn++ {
		println("got " + lines.Text())
		var request object
		if err := json.Unmarshal(lines.Bytes(), &request); err != nil {
			panic(err)
		}
		send(answer(request, turn))
	}
}

func send(line object) {
	if err := json.NewEncoder(os.Stdout).Encode(line); err != nil {
		panic(err)
	}
}

func client(request object, turn int) object {
	if kind := []string{"ok", "ok", "ok", "fail", "info"}[turn%5]; kind != "ok" {
		return object{"id": request["id"], "type": kind, "error": "said " + kind}
	}
	var value any = 7
	switch request["f"] {
	case "cas", "acquire", "release":
		value = true
	case "txn":
		value = request["value"]
	}
	return object{"id": request["id"], "type": "ok", "value": value, "server": "n1"}
}

func node(request object, turn int) object {
	body, _ := request["body"].(object)
	kind, _ := body["type"].(string)
	answer := object{"type": kind + "_ok", "in_reply_to": body["msg_id"]}
	switch code := []int{-1, -1, -1, -1, 11, 13, 30}[turn%7]; {
	case code >= 0:
		answer["type"], answer["code"] = "error", code
	case kind == "txn":
		answer["txn"] = body["txn"]
	case kind == "read" || strings.HasPrefix(kind, "add"):
		answer["value"] = 7
	}
	return object{"src": request["dest"], "dest": request["src"], "body": answer}
}
