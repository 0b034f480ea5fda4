package io.synod.server.internal.storage.journal.tools;

import java.nio.file.Path;

/**
 * A problem that {@link JournalReader} found in a data directory.
 *
 * @param offset the location of the problem in the file, in bytes.
 * @param description the problem, for an operator.
 */
public record JournalCorruption(Kind kind, Path file, long offset, String description) {
  public enum Kind {
    /** The manifest is missing or corrupt, or a node would refuse to start with these files. */
    MANIFEST,
    /** A record's frame header or record header is corrupt. */
    FRAME,
    /** A record's body does not match the checks in its header. */
    BODY,
    /** A value has a valid checksum but is not a valid log entry. */
    MALFORMED,
    /** Records are missing. */
    LOST,
    /** The journal ends in bytes that are not a record. */
    TORN,
    /** A file or record belongs to another node, incarnation or position. */
    FOREIGN,
    /** A newer version of Synod wrote the data. */
    NEWER,
    /** The operating system cannot read the data. */
    UNREADABLE
  }
}
