package compose

import "errors"

// Load is not part of the program that runs in a browser.
func Load(...string) (*Project, error) {
	return nil, errors.New("the code of a Compose file cannot run in a browser")
}
