package traces

import "math"

// Traces show how long a service took, but not how much of that needed a core, nor how long it waited for one. Recordings
// at different loads show it: only the time in the queue grows. The formula for that time is Allen and Cunneen's for M/G/c.

// capacity describes the processors of a service in the model.
type capacity struct {
	cores int     // of one replica
	busy  float64 // share of the requests whose own time needs a core; the others only wait
	scale float64 // turns the own times of the first recording into those without a queue
}

// demand is what one recording shows of a service.
type demand struct {
	rate   float64 // requests per second
	mean   float64 // of the own times, in seconds
	square float64 // mean of their squares
}

const (
	seldom     = 0.01 // share of the requests that wait for a guessed core; recorded times contain their queue already
	highestUse = 0.85 // of fitted cores; above it, the formula and the recording would both be unsteady
	maxCores   = 1024 // of a replica in the model
)

// fitCapacity returns the capacity with which the mean times are nearest to the recorded ones. The demands are sorted by
// load. With only one, the cores are a guess.
func fitCapacity(demands []demand, replicas int) capacity {
	peak := demands[len(demands)-1]
	offered := float64(peak.rate * peak.mean)
	guess := int(min(maxCores, math.Floor(offered/float64(replicas))+1))
	for guess < maxCores && erlangC(guess*replicas, offered) > seldom {
		guess++
	}
	best, least := capacity{guess, 1, 1}.rescaled(demands, replicas)
	if len(demands) == 1 {
		return best
	}
	const steps, clearly = 20, 0.02 * 0.02 // a fit that is 2% better is worth a longer draft
	least -= clearly
	for cores := 1; cores <= guess; cores += 1 + cores/8 {
		for step := steps; step > 0; step-- {
			if c, miss := (capacity{cores, float64(step) / steps, 1}).rescaled(demands, replicas); miss < least {
				best, least = c, miss
			}
		}
	}
	return best
}

// rescaled returns the capacity with its best scale, and the sum of the squares of its relative errors.
func (c capacity) rescaled(demands []demand, replicas int) (capacity, float64) {
	best, least := c, math.Inf(1)
	for percent := 30; percent <= 150; percent++ {
		c.scale = float64(percent) / 100
		miss := 0.
		for _, d := range demands {
			off := c.meanTime(demands[0], d.rate, replicas)/d.mean - 1
			miss += float64(off * off)
		}
		if miss < least {
			best, least = c, miss
		}
	}
	return best, least
}

// meanTime returns the mean own time at a rate, with the time in the queue. It is infinite near overload.
func (c capacity) meanTime(first demand, rate float64, replicas int) float64 {
	servers := c.cores * replicas
	mean := float64(c.scale * first.mean)
	offered := float64(rate * c.busy * mean)
	if offered > highestUse*float64(servers) {
		return math.Inf(1)
	}
	variation := first.square / (2 * first.mean * first.mean)
	queue := float64(erlangC(servers, offered) * mean / (float64(servers) - offered) * variation)
	return mean + float64(c.busy*queue)
}

// erlangC returns the probability that a request finds all servers busy.
func erlangC(servers int, offered float64) float64 {
	blocked := 1.
	for n := 1; n <= servers && blocked > 1e-12; n++ {
		lost := float64(offered * blocked)
		blocked = lost / (float64(n) + lost)
	}
	return blocked / (1 - float64(offered/float64(servers)*(1-blocked)))
}
