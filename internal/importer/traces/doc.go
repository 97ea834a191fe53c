// Package traces learns the services of an application from recorded traces: their requests, calls, own times and load.
//
// A [Reader] collects the spans of Jaeger, OTLP and Zipkin files. [Reader.Learn] then takes these steps:
//
//  1. tree.go divides each trace into visits. A visit is all that one service did for one request.
//  2. clock.go aligns the clocks of the services, and load.go finds the recordings and their load.
//  3. request.go turns the visits of an endpoint into steps, in sequence and in parallel.
//  4. queue.go decides how much of a service's own time needs a core.
//
// Of a span's attributes, only the names of services leave the package. Names of spans lose their queries and IDs.
package traces
