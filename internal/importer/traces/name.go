package traces

import (
	"regexp"
	"strings"
)

var (
	origin    = regexp.MustCompile(`[a-z]+://[^/ ]*`) // with its user and password
	grpcName  = regexp.MustCompile(`^/?(?:\w+\.)+\w+/(\w+)$`)
	wordBreak = regexp.MustCompile(`([a-z0-9])([A-Z])`)
	notInName = regexp.MustCompile(`[^a-z0-9]+`)
	plainPart = regexp.MustCompile(`^[{:<]?[A-Za-z_.-]+[0-9]{0,2}[A-Za-z_.-]*[}>]?$`)
)

// operationName turns the name of a span into that of a request. It leaves out queries, literals and parts that look like IDs.
func operationName(text string) string {
	const mostWords, longestPart = 6, 40
	if m := grpcName.FindStringSubmatch(text); m != nil {
		text = m[1]
	}
	if end := strings.IndexAny(text, `?#='";(`); end >= 0 {
		text = text[:end]
	}
	text = strings.TrimPrefix(origin.ReplaceAllString(text, ""), "HTTP ")
	parts := strings.FieldsFunc(text, func(c rune) bool { return c == '/' || c == ' ' })
	parts = parts[:min(len(parts), mostWords)]
	for i, part := range parts {
		if len(part) > longestPart || !plainPart.MatchString(part) {
			parts[i] = "id"
		}
	}
	text = strings.ToLower(wordBreak.ReplaceAllString(strings.Join(parts, "-"), "$1-$2"))
	if text = strings.Trim(notInName.ReplaceAllString(text, "-"), "-"); text == "" || text[0] <= '9' {
		return "serve"
	}
	return text
}
