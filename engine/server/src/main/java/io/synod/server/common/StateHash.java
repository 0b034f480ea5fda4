package io.synod.server.common;

/**
 * The hash of a node's state. Nodes that have applied the same instances and have the same hash
 * version have the same hash.
 *
 * @param appliedThrough the last instance that was applied.
 * @param hash the hash of the state after that instance.
 * @param hashVersion the {@link io.synod.api.Declaration#maxVersion()} of the code that computed
 *     the hash.
 */
public record StateHash(long appliedThrough, long hash, int hashVersion) {}
