/** The service with a large state that runs on both Synod and Aeron Cluster. */
package io.synod.bench.orders;
