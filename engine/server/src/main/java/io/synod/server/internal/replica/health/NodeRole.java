package io.synod.server.internal.replica.health;

/**
 * A node's view of leadership at one moment.
 *
 * @param isLeader whether this node is the leader.
 * @param leaderId the leader's node id, or -1 if no leader is known.
 */
public record NodeRole(boolean isLeader, int leaderId) {}
