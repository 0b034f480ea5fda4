package io.synod.server.internal.node.admin;

/** A node's running HTTP server, as an {@link AdminProvider} has started it. */
public interface AdminService extends AutoCloseable {
  /** Serves a node that has finished starting. */
  void serve(AdminSource node);

  /** Returns why the server does not run, or an empty string. Any thread may call this. */
  default String warning() {
    return "";
  }

  /** Sets the reason that {@code /ready} gives until a node is served. */
  void notReady(String reason);

  @Override
  void close();
}
