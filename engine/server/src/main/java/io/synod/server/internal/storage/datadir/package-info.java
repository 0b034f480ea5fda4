/**
 * A node's data directory: its lock, the manifest, the seal file, the stored membership and the
 * other small files beside the journal. See {@code engine/docs/internals/storage.md}.
 */
package io.synod.server.internal.storage.datadir;
