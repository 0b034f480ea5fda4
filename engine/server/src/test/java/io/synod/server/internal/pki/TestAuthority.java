package io.synod.server.internal.pki;

import io.synod.client.internal.tls.Identity.Role;
import io.synod.client.internal.tls.TlsContext;
import java.nio.file.Path;

/** A certificate authority for tests. */
public final class TestAuthority extends TemporaryAuthority {
  public TestAuthority(final Path root, final long clusterId) {
    super(root, clusterId);
  }

  /** Issues a certificate and loads it. */
  public TlsContext context(final Role role, final String name) {
    return TlsContext.of(issue(role, name));
  }
}
