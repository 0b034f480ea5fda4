package io.synod.bench.demo;

import io.synod.cli.AdminClient;
import io.synod.cli.UserException;
import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Asks a node for its durability level. A cluster from an earlier run keeps the one it had. */
final class RunningDurability {
  private static final int ATTEMPTS = 10;
  private static final long PAUSE_MS = 100;

  private RunningDurability() {}

  /** Repeats the request, because the first TLS handshake of a JVM can time out on a busy host. */
  static String of(final AdminClient admin, final Endpoint node) throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return admin
            .get(node, "/v1/status")
            .getAsJsonObject("settings")
            .get("durability")
            .getAsString();
      } catch (final IOException e) {
        if (attempt == ATTEMPTS) {
          throw new UserException(
              "the node at %s does not report its status (%s): try again on a host that is less busy"
                  .formatted(node, AdminClient.describe(e)),
              e);
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
      }
    }
  }
}
