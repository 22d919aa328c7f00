/** The environment of the Go programs in integration tests. It trades memory for less garbage collection and fewer idle threads. */
export const GO_SETTINGS = { GOGC: '400', GOMEMLIMIT: '1GiB', GOMAXPROCS: '1' };
