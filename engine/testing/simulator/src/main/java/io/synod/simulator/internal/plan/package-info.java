/** What a seed draws: the cluster, its settings, the load and the faults. */
package io.synod.simulator.internal.plan;
