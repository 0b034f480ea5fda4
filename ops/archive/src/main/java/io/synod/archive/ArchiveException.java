package io.synod.archive;

/** A problem with an archive or its store. The message names the object or the gap. */
public final class ArchiveException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  enum Kind {
    /** The store is down or full, so the same request may succeed later. */
    UNAVAILABLE,
    /** An object does not exist. */
    MISSING,
    /** An object is not what its name says. */
    DAMAGED,
    /** Two chunks have different histories, or the destination is no longer this archive. */
    CONFLICT,
    /** The request, the credentials or the destination is wrong. */
    FATAL
  }

  private final Kind kind;

  ArchiveException(final String message) {
    this(Kind.FATAL, message, null);
  }

  ArchiveException(final Kind kind, final String message, final Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  static ArchiveException missing(final String object) {
    return new ArchiveException(Kind.MISSING, object + " is missing: put back a copy of it", null);
  }

  static ArchiveException damaged(final String object, final String problem) {
    return new ArchiveException(
        Kind.DAMAGED,
        object
            + " is damaged ("
            + problem
            + "): replace it with an intact copy, or move it out of the archive and keep it",
        null);
  }

  Kind kind() {
    return kind;
  }
}
