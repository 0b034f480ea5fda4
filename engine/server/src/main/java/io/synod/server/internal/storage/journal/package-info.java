/**
 * The node's write-ahead log of promises, votes and learned values. Chronicle Queue frames the
 * records and maps the files. This package rolls and syncs segments, verifies every byte that it
 * reads, finds records by instance and recovers after a crash. See {@code
 * engine/docs/internals/storage.md}.
 */
package io.synod.server.internal.storage.journal;
