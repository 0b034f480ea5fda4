/**
 * Runs the services and the clients of Aeron Cluster on Synod. {@link
 * io.synod.aeron.ClusteredServiceMachine} hosts a service, and {@link io.synod.aeron.SynodCluster}
 * replaces {@code AeronCluster}.
 */
package io.synod.aeron;
