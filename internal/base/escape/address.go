package escape

import "strings"

// Address returns the address of a server without its password or token, for messages. It also works for text that is
// no valid URL, such as an address whose password contains a slash.
func Address(address string) string {
	const hidden = "xxxxx"
	scheme, rest := "", address
	if before, after, found := strings.Cut(address, "://"); found && !strings.ContainsAny(before, ":@") {
		scheme, rest = before+"://", after
	}
	if at := strings.LastIndex(rest, "@"); at >= 0 {
		if user, _, found := strings.Cut(rest[:at], ":"); found && !strings.ContainsAny(user, "@?") {
			rest = user + ":" + hidden + rest[at:]
		} else {
			rest = hidden + rest[at:]
		}
	}
	if before, _, found := strings.Cut(rest, "?"); found {
		rest = before + "?" + hidden
	}
	return scheme + rest
}
