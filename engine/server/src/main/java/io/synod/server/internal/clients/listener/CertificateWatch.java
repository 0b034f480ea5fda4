package io.synod.server.internal.clients.listener;

import io.synod.net.tls.Identity;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeEvent;
import java.time.Instant;

/** Reloads a node's TLS files and reports their problems. It runs on the listener's thread. */
final class CertificateWatch {

  private final TlsContext tls;
  private final ErrorLogger logger;
  private Identity own;
  private long reloadedNs = System.nanoTime() - PortTimeouts.CERTIFICATE_RELOAD_NS;
  private volatile String warning = "";
  private volatile boolean isRefused;

  CertificateWatch(final TlsContext tls, final ErrorLogger logger) {
    this.tls = tls;
    this.logger = logger;
    own = tls.own();
  }

  /** Any thread may call this. */
  String warning() {
    return warning;
  }

  /** Returns true if peers refuse the certificate in use. Any thread may call this. */
  boolean isRefused() {
    return isRefused;
  }

  void onTick(final long nowNs) {
    if (nowNs - reloadedNs >= PortTimeouts.CERTIFICATE_RELOAD_NS) {
      reloadedNs = nowNs;
      reload();
    }
  }

  private void reload() {
    tls.reload();
    if (!own.equals(tls.own())) {
      own = tls.own();
      logger.onInfo(
          NodeEvent.Kind.START, "uses a new certificate, which expires at {}", tls.expiry());
    }
    final String latest = tls.warning(Instant.now());
    if (!latest.isEmpty() && !latest.equals(warning)) {
      logger.onWarning(latest);
    }
    warning = latest;
    isRefused = !tls.refusal().isEmpty();
  }
}
