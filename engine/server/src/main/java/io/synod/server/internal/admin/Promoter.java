package io.synod.server.internal.admin;

import java.io.InputStream;

/** The node's side of {@code synod unsafe-promote}, as the admin API calls it. */
public interface Promoter {
  /** Returns the record of the promotion that made this node a server. */
  AdminResponse describe();

  /**
   * Reads a snapshot and restores it as the state of a new cluster. This blocks the caller.
   *
   * @param query the query string, or null if there is none.
   */
  AdminResponse receive(String query, InputStream snapshot);

  /** Called after the answer of {@link #receive} was sent, or could not be sent. */
  void onAnswered();
}
