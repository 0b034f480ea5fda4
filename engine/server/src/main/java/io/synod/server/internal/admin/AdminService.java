package io.synod.server.internal.admin;

import java.util.Map;
import java.util.function.Function;

/** A node's running HTTP server, as an {@link AdminProvider} has started it. */
public interface AdminService extends AutoCloseable {
  /**
   * Serves a node that has finished starting.
   *
   * @param dataPages the pages that other nodes and feed subscribers fetch, by path. A page maps
   *     the query string, or null, to the response, and is called by several threads at once.
   */
  void serve(AdminSource node, Map<String, Function<String, AdminResponse>> dataPages);

  /** Returns why the server does not run, or an empty string. Any thread may call this. */
  default String warning() {
    return "";
  }

  /** Sets the reason that {@code /ready} gives until a node is served. */
  void notReady(String reason);

  @Override
  void close();
}
