/**
 * Plans, checks and carries out a change of the configuration, and publishes what a node knows of
 * the membership. This package is deterministic.
 */
package io.synod.server.internal.replica.membership;
