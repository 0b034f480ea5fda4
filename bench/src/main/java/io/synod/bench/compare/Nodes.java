package io.synod.bench.compare;

import java.io.IOException;

/** The running nodes of a system under test, on this host or on other hosts. */
interface Nodes extends AutoCloseable {
  /** Reads the usage of the node processes. */
  Usage usage();

  /** Returns all settings of the first node, including the defaults. */
  String settings() throws IOException;

  /** Throws an exception with the end of the log if a node process has exited. */
  void checkAlive();

  @Override
  void close();
}
