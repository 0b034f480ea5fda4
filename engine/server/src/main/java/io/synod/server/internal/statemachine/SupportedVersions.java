package io.synod.server.internal.statemachine;

import io.synod.api.StateMachine;
import java.util.Locale;

/**
 * The range of application versions that the code of a state machine supports. The log decides
 * which version is active, and code must never run on a state whose version is outside its range.
 *
 * @param min the oldest supported version.
 * @param max the newest supported version. It also identifies the code's hash function, so state
 *     hashes are tagged with it.
 */
public record SupportedVersions(int min, int max) {
  /** Returns the range that a state machine declares. */
  public static SupportedVersions of(final StateMachine machine) {
    return new SupportedVersions(
        machine.declaration().minVersion(), machine.declaration().maxVersion());
  }

  public boolean contains(final int version) {
    return version >= min && version <= max;
  }

  /**
   * Checks that a version is supported.
   *
   * @param subject names the part of the log or the snapshot that has this version.
   * @throws UnsupportedVersionException if it is not.
   */
  public void check(final int version, final String subject) {
    if (contains(version)) {
      return;
    }
    throw new UnsupportedVersionException(
        String.format(
            Locale.ROOT,
            version > max
                ? "%s needs application version %d, but this code is too old and supports only %s:"
                    + " run a release that supports version %2$d. The data is intact"
                : "%s needs application version %d, but this code is too new and supports only %s:"
                    + " run a release that still supports version %2$d until a later version is"
                    + " active and a snapshot has been taken. The data is intact",
            subject,
            version,
            this));
  }

  @Override
  public String toString() {
    return min == max ? "version " + min : "versions " + min + " to " + max;
  }
}
