// Package secret hides the values of a service's environment in the texts that Orrery shows.
//
// Programs print and send such values, so a [Set] looks for them in any text. It cannot look for all: to hide 1 or db would
// wreck every report. So it goes by the name and the form of a value, see [Set.Add].
package secret

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Set is the secrets of a scenario. A nil Set hides only the passwords in URLs. Once it is filled, goroutines can share it.
type Set struct {
	public string // what the user has written into the scenario, and the names of services

	forms  map[string][]string  // in which the secrets can appear, by their first bytes
	starts [1 << 16 / 64]uint64 // a bit for the first two bytes of each form, so that most places cost no lookup
}

// shortest is the length of the shortest value that is hidden.
const shortest = 4

// New returns an empty set. It will not hide the words of the public texts.
func New(public ...string) *Set {
	const common = "postgres password localhost"
	return &Set{public: common + "\n" + strings.Join(public, "\n"), forms: map[string][]string{}}
}

var (
	secretName = regexp.MustCompile(`(?i)pass|pwd|secret|token|key|credential|auth|private|salt|pepper|signature|(^|_)(pw|pin)($|_)`)
	quantity   = regexp.MustCompile(`^(?i:true|false|none|null|[-+]?([0-9.]+([nuµm]?s|[mhd%]|[kmgt]i?b?)?)+)$`)
	number     = regexp.MustCompile(`^[0-9]+$`)
	address    = regexp.MustCompile(`^(?:[a-z+]+://)?([\w.-]*)(?::[0-9]+)?/?$`)
	wildcard   = regexp.MustCompile(`^(|0\.0\.0\.0|127\.0\.0\.1)$`)
	login      = regexp.MustCompile(`^(?:[\w+.:-]+://)?[^\s:/@]*:([^\s]+)@`) // also ann:password@tcp(db) of MySQL
	pair       = regexp.MustCompile(`([\w.-]+)"?\s*[=:]\s*(?:"([^"]*)"|'([^']*)'|([^\s,;&"']+))`)
	urlParts   = regexp.MustCompile(`[\s/?&=@:#;,"']+`)
	separators = regexp.MustCompile(`[\s,;&"']+`)
)

// IsName reports whether the name of a variable or a flag says that its value is secret.
func IsName(name string) bool { return secretName.MatchString(name) }

// Add adds the value of a variable, unless it is harmless. With a name such as PASSWORD or API_KEY, a value counts from 4
// characters. Others count from 8, or from 6 with both letters and digits. Quantities such as 30s never count, and neither do
// the addresses of services. Parts of a value count too, such as the password in a URL, or a line of a key.
func (s *Set) Add(name, value string) {
	isSecret := IsName(name)
	value = strings.TrimSpace(value)
	s.add(value, isSecret)
	s.AddCredentials(value)
	for _, part := range separators.Split(value, -1) {
		if len(part) >= 16 || isSecret && len(part) >= 8 {
			s.add(part, isSecret)
		}
	}
}

// AddCredentials adds the parts of a text that give access: the password of an address, the value after a name such as token=,
// and the parts of a URL that look like tokens, as in the path of a webhook.
func (s *Set) AddCredentials(value string) {
	if m := login.FindStringSubmatch(value); m != nil {
		s.add(m[1], true)
		if decoded, err := url.PathUnescape(m[1]); err == nil {
			s.add(decoded, true)
		}
	}
	_, afterScheme, _ := strings.Cut(value, "://")
	_, query, _ := strings.Cut(value, "?") // in the whole value, it belongs to the pair that the scheme seems to begin
	for _, m := range pair.FindAllStringSubmatch(value+"\n"+query, -1) {
		if IsName(m[1]) {
			s.add(m[2]+m[3]+m[4], true)
		}
	}
	for _, part := range urlParts.Split(afterScheme, -1) {
		hasBothCases := part != strings.ToLower(part) && part != strings.ToUpper(part)
		if len(part) >= 8 && isMixed(part) || len(part) >= 16 && hasBothCases {
			s.add(part, true)
		}
	}
}

// isMixed reports whether a text has both letters and digits.
func isMixed(text string) bool {
	return strings.ContainsAny(text, "0123456789") && strings.ToLower(text) != strings.ToUpper(text)
}

func (s *Set) add(value string, isSecret bool) {
	if s.isHarmless(value, isSecret) {
		return
	}
	asJSON, _ := json.Marshal(value) // a string cannot fail
	quoted := strconv.Quote(value)
	forms := []string{
		value, quoted[1 : len(quoted)-1], string(asJSON[1 : len(asJSON)-1]), url.QueryEscape(value), url.PathEscape(value),
		strings.ReplaceAll(value, "'", "''"), hex.EncodeToString([]byte(value)), // in SQL, as text and as bytea
	}
	for _, form := range append(forms, inBase64(value)...) {
		if start := form[:shortest]; !slices.Contains(s.forms[start], form) {
			s.forms[start] = append(s.forms[start], form)
			bit := int(form[0])<<8 | int(form[1])
			s.starts[bit/64] |= 1 << (bit % 64)
		}
	}
}

func (s *Set) isHarmless(value string, isSecret bool) bool {
	switch {
	case len(value) < shortest, s.isPublic(value):
		return true
	case number.MatchString(value): // TOKEN_TTL=3600 is no secret, but a PIN or the number of a card is
		return len(value) < 6 || !isSecret && len(value) < 12
	case quantity.MatchString(value):
		return true
	case !isSecret && len(value) < 8 && (len(value) < 6 || !isMixed(value)):
		return true
	}
	m := address.FindStringSubmatch(value)
	return m != nil && (wildcard.MatchString(m[1]) || s.isPublic(m[1]))
}

// isPublic reports whether a value stands in the public texts, other than as a part of a word.
func (s *Set) isPublic(value string) bool {
	for from := 0; ; {
		i := strings.Index(s.public[from:], value)
		if i < 0 {
			return false
		}
		if from += i; standsAlone(s.public, from, from+len(value)) {
			return true
		}
		from++
	}
}

// inBase64 returns the characters that a value gives inside of a longer text in base64, such as a header for basic
// authentication. They depend on its position modulo 3.
func inBase64(value string) (forms []string) {
	for skip := range 3 {
		whole := (len(value) - skip) / 3 * 3
		if whole >= 6 {
			forms = append(forms, base64.StdEncoding.EncodeToString([]byte(value[skip:skip+whole])))
		}
	}
	return forms
}
