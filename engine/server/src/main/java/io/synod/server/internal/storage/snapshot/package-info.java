/**
 * Snapshots and log compaction: the file format, the staggered schedule, transfers between nodes
 * and the deletion of the log that snapshots cover. Threads, files and messaging are supplied
 * through ports, so the simulator runs this code unchanged.
 */
package io.synod.server.internal.storage.snapshot;
