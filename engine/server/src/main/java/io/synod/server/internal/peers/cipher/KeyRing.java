package io.synod.server.internal.peers.cipher;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The keys of one node, which exist only in memory. This class is thread-safe. Its look-ups do not
 * allocate, and take a lock only once for each new key.
 *
 * <p>A call and its answer carry one {@link KeyOffer} each, from which both members derive a key
 * for each direction. The caller uses its key at once. The called member cannot know whether its
 * answer has arrived, so it waits until the caller has used a new key, as in WireGuard. The
 * previous keys stay valid for the datagrams that are under way, so a change of keys loses none.
 */
public final class KeyRing {
  /** Both members may start an exchange at the same time, and an answer may never arrive. */
  static final int MAX_INBOUND_KEYS = 4;

  /** The two keys of one exchange. */
  private record Pair(Association inbound, Association outbound) {}

  /** The keys that are shared with one peer. */
  public final class Link implements AutoCloseable {
    private final int peerId;
    private final int peerSlot;
    private volatile Association[] inbound = {};
    private volatile Association outbound;

    /** The keys of the last answer, until the peer has used them. */
    private volatile Pair unconfirmed;

    /** The keys that have not been closed. The ring's lock guards this field and the next. */
    private final List<Association> owned = new ArrayList<>();

    private boolean isClosed;

    private Link(final int peerId, final int peerSlot) {
      this.peerId = peerId;
      this.peerSlot = peerSlot;
    }

    /** Returns this node's part of a new exchange. */
    public KeyOffer offer() {
      final byte[] key = new byte[KeyOffer.KEY_LENGTH];
      random.nextBytes(key);
      int id = random.nextInt();
      while (inbound(id) != null) {
        id = random.nextInt();
      }
      return new KeyOffer(id, key);
    }

    /**
     * Adopts the keys of a call by the peer, and returns the offer for the answer.
     *
     * @param isTrusted tells whether the certificate that knows the keys is still the peer's.
     */
    public KeyOffer answer(final KeyOffer call, final BooleanSupplier isTrusted) {
      final KeyOffer own = offer();
      synchronized (KeyRing.this) {
        unconfirmed = derive(own, call, isTrusted);
        if (outbound == null) {
          outbound = unconfirmed.outbound;
        }
        closeUnused();
      }
      return own;
    }

    /** Adopts the keys of this node's call, after the peer has answered it. */
    public void complete(
        final KeyOffer own, final KeyOffer answer, final BooleanSupplier isTrusted) {
      synchronized (KeyRing.this) {
        outbound = derive(own, answer, isTrusted).outbound;
        unconfirmed = null;
        closeUnused();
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
        if (unconfirmed != null && !unconfirmed.outbound.isTrusted.getAsBoolean()) {
          unconfirmed = null;
        }
        if (outbound != null && !outbound.isTrusted.getAsBoolean()) {
          outbound = unconfirmed == null ? null : unconfirmed.outbound;
        }
        closeUnused();
      }
    }

    /** Removes this link from the ring, so that none of its keys is used again. */
    @Override
    public void close() {
      synchronized (KeyRing.this) {
        links = Arrays.stream(links).filter(link -> link != this).toArray(Link[]::new);
        isClosed = true;
        closeUnused();
      }
    }

    /** Returns the keys of an exchange. The inbound one is valid from now on. */
    private Pair derive(final KeyOffer own, final KeyOffer other, final BooleanSupplier isTrusted) {
      final Pair pair =
          new Pair(
              new Association(library, peerId, own, other, isTrusted),
              new Association(library, peerId, other, own, isTrusted));
      owned.add(pair.inbound);
      owned.add(pair.outbound);
      final List<Association> keys = new ArrayList<>(List.of(inbound));
      if (keys.size() == MAX_INBOUND_KEYS) {
        // Answers that get lost must not displace the key that the peer still uses.
        final boolean isOldestInUse =
            keys.get(0).hasDecrypted && keys.stream().skip(1).noneMatch(each -> each.hasDecrypted);
        keys.remove(isOldestInUse ? 1 : 0);
      }
      keys.add(pair.inbound);
      inbound = keys.toArray(Association[]::new);
      return pair;
    }

    /** Closes the keys that no look-up can return any more. */
    private void closeUnused() {
      for (int i = owned.size() - 1; i >= 0; i--) {
        if (isClosed || !isInUse(owned.get(i))) {
          owned.remove(i).close();
        }
      }
    }

    private boolean isInUse(final Association key) {
      for (final Association each : inbound) {
        if (each == key) {
          return true;
        }
      }
      return key == outbound || (unconfirmed != null && key == unconfirmed.outbound);
    }

    private Association currentOutbound() {
      final Pair pair = unconfirmed;
      if (pair != null && pair.inbound.hasDecrypted) {
        confirm(pair);
      }
      return outbound;
    }

    private void confirm(final Pair pair) {
      synchronized (KeyRing.this) {
        if (pair.equals(unconfirmed)) {
          outbound = pair.outbound;
          unconfirmed = null;
          closeUnused();
        }
      }
    }
  }

  final CipherLibrary library;

  private final SecureRandom random = new SecureRandom();
  private volatile Link[] links = {};

  public KeyRing(final CipherLibrary library) {
    this.library = library;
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
        return link.currentOutbound();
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
