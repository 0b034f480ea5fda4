package io.synod.server.internal.feed;

import io.synod.api.Authenticator;
import io.synod.api.Authenticator.Authenticated;
import io.synod.api.Authenticator.Rejected;
import io.synod.api.Authenticator.Verdict;
import io.synod.api.Authoriser;
import io.synod.client.internal.tls.Identity;
import io.synod.server.internal.runtime.ErrorLog;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decides who may read the feed. The application's authenticator and authoriser are called on the
 * node's thread, as for sessions, so they need not be thread-safe.
 */
public final class FeedAdmission {
  private static final int MAX_WAITING = 1024;

  private final Authenticator authenticator;
  private final Authoriser authoriser;
  private final Predicate<Identity> isAccepted;
  private final ErrorLog log;
  private final Queue<Runnable> waiting = new ArrayBlockingQueue<>(MAX_WAITING);

  /** Spares the node's thread the queue's lock. */
  private volatile boolean hasWaiting;

  /**
   * Creates the gate.
   *
   * @param authoriser null if every client may read.
   * @param isAccepted false for a revoked certificate or a removed member. Any thread may call it.
   */
  public FeedAdmission(
      final Authenticator authenticator,
      final Authoriser authoriser,
      final Predicate<Identity> isAccepted,
      final ErrorLog log) {
    this.authenticator = authenticator;
    this.authoriser = authoriser;
    this.isAccepted = isAccepted;
    this.log = log;
  }

  /** Makes at most one decision. Only the node's thread may call this. */
  public void doWork() {
    if (hasWaiting) {
      hasWaiting = false;
      final Runnable decision = waiting.poll();
      if (decision != null) {
        hasWaiting = true;
        decision.run();
      }
    }
  }

  /** Returns why a certificate is no longer good, or null if it is or if there is none. */
  public String refusal(final Identity peer) {
    if (peer == null || isAccepted.test(peer)) {
      return null;
    }
    return peer
        + (peer.role() == Identity.Role.MEMBER
            ? " is not in this node's configuration, or its certificate is revoked"
            : " has a revoked certificate");
  }

  /**
   * Begins a decision. Without TLS, a member cannot prove what it is, so its claim is believed.
   *
   * @param peer null without TLS.
   */
  CompletableFuture<Verdict> decide(
      final Identity peer,
      final boolean claimsMembership,
      final byte[] credentials,
      final byte[] challenge) {
    final String refusal = refusal(peer);
    if (refusal != null) {
      return CompletableFuture.completedFuture(new Rejected(refusal));
    }
    if (peer != null && peer.role() == Identity.Role.ARCHIVER) {
      return CompletableFuture.completedFuture(
          new Rejected("the certificate of " + peer + " does not read the feed; use a client's"));
    }
    final boolean isMember = peer == null ? claimsMembership : peer.role() == Identity.Role.MEMBER;
    if (isMember || (authenticator == Authenticator.ALLOW_ALL && authoriser == null)) {
      return CompletableFuture.completedFuture(new Authenticated(""));
    }
    final CompletableFuture<Verdict> verdict = new CompletableFuture<>();
    if (!waiting.offer(() -> verdict.complete(ask(peer, credentials, challenge)))) {
      verdict.complete(new Authenticator.Pending());
    }
    hasWaiting = true;
    return verdict;
  }

  private Verdict ask(final Identity peer, final byte[] credentials, final byte[] challenge) {
    try {
      final Verdict verdict =
          Objects.requireNonNull(authenticator.authenticate(credentials, challenge));
      if (peer != null
          && verdict instanceof Authenticated named
          && !named.principal().isEmpty()
          && !named.principal().equals(peer.principal())) {
        return new Rejected(
            "the credentials are those of "
                + named.principal()
                + ", but the certificate is that of "
                + peer.principal());
      }
      if (authoriser != null && verdict instanceof Authenticated admitted) {
        final String principal = peer == null ? admitted.principal() : peer.principal();
        final String reason =
            authoriser.rejectionReason(
                Authoriser.Operation.FEED, principal, new UnsafeBuffer(new byte[0]), 0, 0);
        return reason == null ? verdict : new Rejected(reason);
      }
      return verdict;
    } catch (final RuntimeException e) {
      log.onWarning(
          "rejected a subscriber, because the authenticator or the authoriser threw " + e);
      return new Rejected("the node's authenticator or authoriser failed; see the node's log");
    }
  }
}
