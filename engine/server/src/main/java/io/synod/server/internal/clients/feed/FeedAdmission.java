package io.synod.server.internal.clients.feed;

import io.synod.api.Authoriser;
import io.synod.api.EventFilter;
import io.synod.codec.frame.EventMessage;
import io.synod.net.protocol.ClientName;
import io.synod.net.tls.Identity;
import io.synod.server.internal.statemachine.InputView;
import io.synod.server.internal.statemachine.UserCode;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decides who may read the feed. The application's authoriser is called on the node's thread, as
 * for sessions, so it need not be thread-safe.
 */
public final class FeedAdmission {
  private static final int MAX_WAITING = 1024;

  private final Authoriser authoriser;
  private final EventFilter filter;
  private final Predicate<String> isReader;
  private final InputView input = new InputView();
  private final Predicate<Identity> isAccepted;
  private final Queue<Consumer<UserCode>> waiting = new ArrayBlockingQueue<>(MAX_WAITING);

  /** Spares the node's thread the queue's lock. */
  private volatile boolean hasWaiting;

  /**
   * Creates the gate.
   *
   * @param authoriser may refuse a subscriber, but cannot give it the feed. It may be null.
   * @param filter null if a subscriber reads every event.
   * @param isReader tells whether a principal has been given the feed.
   * @param isAccepted false for a revoked certificate or a removed member. Any thread may call it.
   */
  public FeedAdmission(
      final Authoriser authoriser,
      final EventFilter filter,
      final Predicate<String> isReader,
      final Predicate<Identity> isAccepted) {
    this.isReader = isReader;
    this.authoriser = authoriser;
    this.filter = filter;
    this.isAccepted = isAccepted;
  }

  /** Makes at most one decision. Only the node's thread may call this. */
  public void doWork(final UserCode code) {
    if (hasWaiting && code.time().subscribers().begin()) {
      hasWaiting = false;
      final Consumer<UserCode> decision = waiting.poll();
      if (decision != null) {
        hasWaiting = true;
        decision.accept(code);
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
   * Begins a decision. Without TLS, nobody can prove what it is, so its claims are believed.
   *
   * @param peer null without TLS.
   * @return a future with the reason for a refusal, if any. It is null if too many decisions wait.
   */
  CompletableFuture<Optional<String>> decide(
      final Identity peer, final boolean claimsMembership, final String statedName) {
    final Optional<String> refusal = checkIdentity(peer, statedName);
    if (refusal.isPresent() || isMember(peer, claimsMembership)) {
      return CompletableFuture.completedFuture(refusal);
    }
    final String principal = principal(peer, statedName);
    if (filter == null && !isOperator(peer, statedName) && !isReader.test(principal)) {
      return CompletableFuture.completedFuture(
          Optional.of(
              principal
                  + " has not been given the event feed; add it to feed.readers on every node, or"
                  + " give the application an event filter"));
    }
    if (authoriser == null) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    final CompletableFuture<Optional<String>> verdict = new CompletableFuture<>();
    final boolean isQueued = waiting.offer(code -> verdict.complete(authorise(code, principal)));
    hasWaiting = true;
    return isQueued ? verdict : null;
  }

  /** Returns the test for the events that a subscriber may read, or null if it may read all. */
  Predicate<EventMessage> visibility(
      final Identity peer, final boolean claimsMembership, final String statedName) {
    if (filter == null || isMember(peer, claimsMembership)) {
      return null;
    }
    final String principal = principal(peer, statedName);
    return event ->
        UserCode.isVisible(
            filter, input, principal, event.buffer(), event.payloadOffset(), event.payloadLength());
  }

  private static boolean isMember(final Identity peer, final boolean claimsMembership) {
    return peer == null ? claimsMembership : peer.role() == Identity.Role.MEMBER;
  }

  /** Without TLS an operator has no way to name itself, so it is a caller that states no name. */
  private static boolean isOperator(final Identity peer, final String statedName) {
    return peer == null ? statedName.isEmpty() : peer.role() == Identity.Role.OPERATOR;
  }

  private static String principal(final Identity peer, final String statedName) {
    return peer == null ? statedName : peer.principal();
  }

  private Optional<String> checkIdentity(final Identity peer, final String statedName) {
    if (peer != null && peer.role() == Identity.Role.ARCHIVER) {
      return Optional.of("the certificate of " + peer + " does not read the feed; use a client's");
    }
    final String refusal = refusal(peer);
    final String certified = peer == null ? null : peer.principal();
    return Optional.ofNullable(
        refusal != null ? refusal : ClientName.refusal(statedName, certified));
  }

  private Optional<String> authorise(final UserCode code, final String principal) {
    final DirectBuffer empty = new UnsafeBuffer(new byte[0]);
    return Optional.ofNullable(
        code.rejectionReason(
            code.time().subscribers(),
            authoriser,
            Authoriser.Operation.FEED,
            principal,
            empty,
            0,
            0));
  }
}
