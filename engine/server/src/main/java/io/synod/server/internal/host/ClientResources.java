package io.synod.server.internal.host;

import io.synod.client.internal.driver.HostLimits;
import io.synod.client.internal.driver.StreamLimits;
import io.synod.client.internal.protocol.ClientStreams;
import io.synod.server.common.DriverMode;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.frontend.ConnectionLimits;
import io.synod.server.internal.ingress.AeronClientTransport;
import io.synod.server.internal.startup.PackageSettings;
import io.synod.server.internal.transport.AeronRuntime;
import java.util.function.Consumer;

/** Limits the streams of clients, and checks that the host can hold session.limit of them. */
final class ClientResources {
  /** The term length of a client with the largest maxCommandLength. */
  static final int MAX_TERM_LENGTH = 16 << 20;

  static final int MAX_UNAUTHENTICATED_STREAMS = 256;

  /** Enough for a dozen connect requests with the longest credentials. */
  static final int MAX_UNAUTHENTICATED_BYTES = 64 << 10;

  /** The term length of a client with default settings. */
  private static final int USUAL_TERM_LENGTH = 1 << 20;

  private static final int STREAMS_PER_CLIENT = 2;

  private ClientResources() {}

  /** Sets the limits, and warns if the host cannot serve session.limit clients. */
  static void apply(
      final NodeConfig config,
      final AeronRuntime runtime,
      final long peerBytes,
      final Consumer<String> warnings) {
    if (config.driverMode() == DriverMode.EXTERNAL) {
      return;
    }
    limit(config, runtime, peerBytes);
    final long replyBytes = replyBytes(config);
    // The streams to the peers are not open yet, and take as much as the streams from them.
    final long freeBytes = HostLimits.usableBytes(runtime.aeronDirectory()) - 2 * peerBytes;
    final long bySpace = freeBytes / (replyBytes + HostLimits.logLength(USUAL_TERM_LENGTH));
    final long byDescriptors = HostLimits.maxLogs() / STREAMS_PER_CLIENT;
    if (Math.min(bySpace, byDescriptors) < config.sessionLimit()) {
      warnings.accept(
          "can serve only about "
              + Math.max(0, Math.min(bySpace, byDescriptors))
              + " clients although session.limit="
              + config.sessionLimit()
              + ": "
              + (bySpace < byDescriptors
                  ? HostLimits.outOfSpace(runtime.aeronDirectory())
                  : HostLimits.outOfDescriptors()));
    }
  }

  /** Limits new client streams, so that they leave {@code peerBytes} for the streams of peers. */
  static void limit(final NodeConfig config, final AeronRuntime runtime, final long peerBytes) {
    runtime
        .guard()
        .limit(
            ClientStreams.INGRESS,
            new StreamLimits(
                MAX_TERM_LENGTH,
                2 * ConnectionLimits.maxConnections(config.sessionLimit()),
                MAX_UNAUTHENTICATED_STREAMS,
                MAX_UNAUTHENTICATED_BYTES,
                peerBytes + replyBytes(config)));
  }

  private static long replyBytes(final NodeConfig config) {
    return HostLimits.logLength(AeronClientTransport.termLength(PackageSettings.frontend(config)));
  }
}
