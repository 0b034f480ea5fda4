/** Starts real processes for the demo, the benchmarks, the fault campaign and the system tests. */
package io.synod.bench.process;
