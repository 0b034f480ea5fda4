package io.synod.bench.compare;

import io.synod.cli.Synod;
import java.util.Objects;

/**
 * The HTTP API between a comparison and an agent. Every request is a POST with a bearer token, and
 * the bodies are JSON. The body of a refusal is its reason as a JSON string.
 */
final class AgentApi {
  static final int DEFAULT_PORT = 8999;

  /** An agent stops its node if the controller has sent no request for this long. */
  static final long LEASE_MS = 30_000;

  /** The header that identifies a trial. Only the trial that has started a node can use it. */
  static final String TRIAL_HEADER = "Synod-Trial";

  /** Returns a {@link Host}. */
  static final String DESCRIBE = "/v1/describe";

  /** Takes a {@link Start}, and starts the node. */
  static final String START = "/v1/start";

  /** Returns the nanoseconds that the node's JIT compilers have used. */
  static final String COMPILING = "/v1/compiling";

  /** Returns a {@link Usage}. */
  static final String USAGE = "/v1/usage";

  /** Returns the settings of the first node as a string. */
  static final String SETTINGS = "/v1/settings";

  /** Stops the node and deletes its data. */
  static final String STOP = "/v1/stop";

  /**
   * The description of an agent's host.
   *
   * @param version Synod's version.
   * @param summary the processor, operating system and JDK.
   * @param disk the file system of the data directory.
   * @param socketBufferLimit the lower of the kernel's two limits in bytes, or 0 if it is unknown.
   * @param caller the address from which the request came.
   */
  record Host(
      String version,
      String summary,
      int cores,
      String disk,
      long socketBufferLimit,
      String caller) {}

  /** Names the node to start. It cannot name a command, a JVM flag, a setting or a path. */
  record Start(Deployment deployment, int id) {}

  private AgentApi() {}

  static String version() {
    return Objects.requireNonNullElse(
        Synod.class.getPackage().getImplementationVersion(), "(not packaged)");
  }
}
