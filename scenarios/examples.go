package scenarios

import (
	"errors"

	"github.com/orrery-sim/orrery/internal/base/exchange"
)

// errorExamples counts how the bodies of error statuses begin, by the text of the error.
type errorExamples map[string][]errorExample

type errorExample struct {
	text  string
	count int
}

// add counts the error of an operation, if it has a body.
func (all *errorExamples) add(err error) {
	const most = 20 // for each error; bodies can have IDs or times
	var status exchange.StatusError
	if !errors.As(err, &status) {
		return
	}
	if *all == nil {
		*all = errorExamples{}
	}
	list, text := (*all)[err.Error()], status.Example()
	for i := range list {
		if list[i].text == text {
			list[i].count++
			return
		}
	}
	if text != "" && len(list) < most {
		(*all)[err.Error()] = append(list, errorExample{text, 1})
	}
}

// addTo gives each error its most frequent example.
func (all errorExamples) addTo(counts []ErrorCount) {
	for i := range counts {
		var best errorExample
		for _, e := range all[counts[i].Error] {
			if e.count > best.count {
				best = e
			}
		}
		counts[i].Example = best.text
	}
}
