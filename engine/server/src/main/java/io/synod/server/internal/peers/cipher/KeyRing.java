package io.synod.server.internal.peers.cipher;

import java.security.Provider;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The keys of one node, which exist only in memory. This class is thread-safe, and its look-ups
 * neither block nor allocate.
 *
 * <p>The receiver of a direction chooses its key, and accepts it before it makes the offer. A
 * sender can therefore switch to a new key at once. The previous keys stay valid for the datagrams
 * that are under way, so a change of keys loses none.
 */
public final class KeyRing {
  /** Both members may start an exchange at the same time, and an offer may never arrive. */
  static final int MAX_INBOUND_KEYS = 4;

  /** The keys that are shared with one peer. */
  public final class Link implements AutoCloseable {
    private final int peerId;
    private final int peerSlot;
    private volatile Association[] inbound = {};
    private volatile Association outbound;

    private Link(final int peerId, final int peerSlot) {
      this.peerId = peerId;
      this.peerSlot = peerSlot;
    }

    /**
     * Creates a key for the datagrams from the peer, which is valid from now on.
     *
     * @param isTrusted tells whether the certificate that receives the key is still the peer's.
     */
    public KeyOffer offer(final BooleanSupplier isTrusted) {
      final byte[] key = new byte[KeyOffer.KEY_LENGTH];
      random.nextBytes(key);
      synchronized (KeyRing.this) {
        int id = random.nextInt();
        while (inbound(id) != null) {
          id = random.nextInt();
        }
        final KeyOffer offer = new KeyOffer(id, key);
        final List<Association> keys = new ArrayList<>(List.of(inbound));
        if (keys.size() == MAX_INBOUND_KEYS) {
          // Offers that get lost must not displace the key that the peer still uses.
          final boolean isOldestInUse =
              keys.get(0).hasDecrypted
                  && keys.stream().skip(1).noneMatch(each -> each.hasDecrypted);
          keys.remove(isOldestInUse ? 1 : 0);
        }
        keys.add(new Association(provider, peerId, offer, isTrusted));
        inbound = keys.toArray(Association[]::new);
        return offer;
      }
    }

    /** Encrypts all further datagrams to the peer with a key that it has just offered. */
    public void accept(final KeyOffer offer, final BooleanSupplier isTrusted) {
      synchronized (KeyRing.this) {
        outbound = new Association(provider, peerId, offer, isTrusted);
      }
    }

    /** Returns true if datagrams to the peer can be encrypted. */
    public boolean canEncrypt() {
      return outbound != null;
    }

    /** Returns true if there is no key for encrypting, or if it has reached one of two limits. */
    public boolean needsKey(final long maxDatagrams, final long maxAgeNs) {
      final Association key = outbound;
      return key == null
          || key.encryptedCount() >= maxDatagrams
          || System.nanoTime() - key.createdNs >= maxAgeNs;
    }

    /** Forgets the keys of both directions that are known to a party that is no longer trusted. */
    public void forgetUntrusted() {
      synchronized (KeyRing.this) {
        inbound =
            Arrays.stream(inbound)
                .filter(key -> key.isTrusted.getAsBoolean())
                .toArray(Association[]::new);
        outbound = outbound != null && outbound.isTrusted.getAsBoolean() ? outbound : null;
      }
    }

    /** Removes this link from the ring, so that none of its keys is used again. */
    @Override
    public void close() {
      synchronized (KeyRing.this) {
        links = Arrays.stream(links).filter(link -> link != this).toArray(Link[]::new);
      }
    }
  }

  private final SecureRandom random = new SecureRandom();
  private final Provider provider;
  private volatile Link[] links = {};

  /** Creates an empty ring for a provider from {@link AesGcm#chooseProvider}. */
  public KeyRing(final Provider provider) {
    this.provider = provider;
  }

  /** Adds a peer that has no keys yet. */
  public synchronized Link open(final int peerId, final int peerSlot) {
    final Link[] more = Arrays.copyOf(links, links.length + 1);
    more[links.length] = new Link(peerId, peerSlot);
    links = more;
    return more[more.length - 1];
  }

  /** Returns the id of the peer in a slot, or 0 if there is none. */
  public int peerIn(final int slot) {
    for (final Link link : links) {
      if (link.peerSlot == slot) {
        return link.peerId;
      }
    }
    return 0;
  }

  /** Returns the key for datagrams to a peer, or null. */
  Association outbound(final int peerId) {
    for (final Link link : links) {
      if (link.peerId == peerId) {
        return link.outbound;
      }
    }
    return null;
  }

  /** Returns the key that this node has offered under an id, or null. */
  Association inbound(final int associationId) {
    for (final Link link : links) {
      for (final Association key : link.inbound) {
        if (key.id == associationId) {
          return key;
        }
      }
    }
    return null;
  }
}
