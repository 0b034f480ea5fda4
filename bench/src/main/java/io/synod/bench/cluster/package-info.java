/** Temporary directories, waiting and packet loss for the clusters that the benchmarks start. */
package io.synod.bench.cluster;
