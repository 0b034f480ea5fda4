/**
 * Encodes, validates and decodes the messages between nodes. This package is deterministic and does
 * not allocate.
 */
package io.synod.server.internal.peers.wire;
