package io.synod.server.internal.replica.membership;

import java.util.List;

/**
 * A request to change the configuration, as the Java API and the admin API pass it to the {@link
 * ChangeCoordinator}.
 *
 * @param id is stored in the resulting configuration, so that a repetition is recognised. 0 is
 *     never recognised.
 * @param expectedNumber the number of the configuration to change, or 0 for any.
 * @param timeoutNs how long the leader waits for the members to become ready. It waits for at least
 *     two election timeouts.
 */
public record ChangeRequest(long id, int expectedNumber, long timeoutNs, List<Edit> edits) {
  /** Copies the edits. */
  public ChangeRequest {
    edits = List.copyOf(edits);
  }

  /** Returns a request for any configuration, with the shortest timeout. */
  public static ChangeRequest of(final long id, final Edit... edits) {
    return new ChangeRequest(id, 0, 0, List.of(edits));
  }

  /**
   * Returns the id that the first step of a replacement stores. It differs from {@link #id},
   * because the request is not finished, and is far from the small ids that people choose.
   */
  long firstStepId() {
    return id == 0 ? 0 : id ^ (1L << 62);
  }
}
