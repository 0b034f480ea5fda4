/** The event loop, and the simulated network, disks and clocks on which the nodes run. */
package io.synod.simulator.internal.cluster;
