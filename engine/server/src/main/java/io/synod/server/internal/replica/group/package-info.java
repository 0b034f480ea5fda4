/**
 * One Paxos group on one node. {@link ReplicaGroup} assembles its parts and runs the duty cycle.
 * This package is deterministic.
 */
package io.synod.server.internal.replica.group;
