/** Reads and recovers the journal of a stopped node, for the offline commands. */
package io.synod.server.internal.storage.journal.tools;
