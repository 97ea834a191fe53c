package web

import (
	"context"

	"github.com/orrery-sim/orrery/internal/view/course"
)

// courseQuery asks for the view of a state of the course.
type courseQuery struct {
	State course.State    `json:"state"`
	Done  course.Progress `json:"done"`
}

func (s *session) showCourse(q courseQuery, send func(part any)) (*course.View, error) {
	if s.course == nil {
		s.course = course.New(s.systems)
	}
	return s.course.Show(context.Background(), q.State, q.Done, func(v *course.View) { send(v) })
}
