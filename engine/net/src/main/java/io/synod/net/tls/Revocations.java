package io.synod.net.tls;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The certificates that a node's cluster has revoked through its log. A handshake with one of them
 * fails. A client's list is always empty. This class is thread-safe.
 */
public final class Revocations {
  private volatile Supplier<List<Long>> source = List::of;
  private final Set<Identity> banned = ConcurrentHashMap.newKeySet();

  /** Sets where the ids of the revoked certificates come from. Any thread may call the source. */
  public void follow(final Supplier<List<Long>> ids) {
    source = ids;
  }

  /** Returns true if a party's certificate is revoked. This allocates unless none is. */
  public boolean isRevoked(final Identity party) {
    final List<Long> ids = source.get();
    return isBanned(party) || (!ids.isEmpty() && ids.contains(party.certificateId()));
  }

  /** Treats a certificate that was used in an attack as revoked, until this node restarts. */
  public void ban(final Identity party) {
    banned.add(party);
  }

  public boolean isBanned(final Identity party) {
    return !banned.isEmpty() && banned.contains(party);
  }
}
