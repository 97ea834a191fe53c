package scenarios

// Remark is something that a system has seen for the story of a run. Unlike a [Breach], it breaks no rule. It changes no event.
type Remark struct {
	About   Subject  // zero for the system as a whole
	Moments []Moment // each reads as a sentence: Who, then Text
}

// remarks are those of one run.
type remarks struct {
	list  []Remark
	known map[string]bool // the first sentence of each
	point Remark
}

func newRemark(about Subject, moments []Earlier) Remark {
	if len(moments) == 0 {
		panic("scenarios: a remark needs a moment")
	}
	r := Remark{About: about}
	for _, m := range moments {
		r.Moments = append(r.Moments, Moment(m))
	}
	return r
}

// Remark records moments that can explain harm, such as a dropped tombstone. A story tells them if it follows their
// subject, and an outage tells those without a subject. Of remarks with the same first sentence, only the earliest counts.
func (c *Cluster) Remark(about Subject, moments ...Earlier) {
	const most = 10_000
	if c.around != nil {
		c.around.Remark(about, moments...)
		return
	}
	r := newRemark(about, moments)
	sentence := moments[0].Who + " " + moments[0].Text
	if c.remarks.known[sentence] || len(c.remarks.list) == most {
		return
	}
	if c.remarks.known == nil {
		c.remarks.known = map[string]bool{}
	}
	c.remarks.known[sentence] = true
	c.remarks.list = append(c.remarks.list, r)
}

// Point sets what the story tells if the run passes, such as the highest lag of a queue. The last call counts. It does
// nothing in a system that is part of another one.
func (c *Cluster) Point(about Subject, moments ...Earlier) {
	c.remarks.point = newRemark(about, moments)
}

// Remarks returns what [Cluster.Remark] has recorded, in the order of the calls.
func (r *Report) Remarks() []Remark { return r.remarks.list }

// Point returns what [Cluster.Point] has set. It has no moments if the system has set nothing.
func (r *Report) Point() Remark { return r.remarks.point }
