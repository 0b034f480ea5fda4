/**
 * The model of a node's health: its role, its contact with peers, whether it is live and ready, and
 * its warnings. This package is deterministic.
 */
package io.synod.server.internal.replica.health;
