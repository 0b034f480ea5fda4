package io.synod.server.internal.node.startup;

import io.synod.net.tls.Identity;
import io.synod.paxos.Configuration;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.peers.control.ControlMessage;
import io.synod.server.internal.peers.control.ControlMessage.Bootstrap;
import io.synod.server.internal.peers.control.ControlMessage.Refusal;
import io.synod.server.internal.peers.control.ControlMessage.Ticket;
import io.synod.server.internal.peers.control.ControlServer;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Answers for a member that has no data and knows no running cluster. It hands out its {@link
 * Ticket}, and takes the order to bootstrap. With TLS, only an operator or a member of the new
 * cluster may ask for either. Any thread may use this class.
 */
public final class WaitingMember implements ControlServer.Handler {
  private final NodeConfig config;
  private final Ticket ticket;
  private final CountDownLatch order = new CountDownLatch(1);

  /** Creates the ticket from the settings with which the member would bootstrap. */
  public WaitingMember(final NodeConfig config) {
    this.config = config;
    final int agreed = checksum(config.configuration(), config.applicationName());
    ticket = new Ticket(config.nodeId(), membersOf(config), agreed);
  }

  @Override
  public ControlMessage answer(final ControlMessage request, final Identity caller) {
    if (!(request instanceof Bootstrap bootstrap)) {
      return new Refusal("it has no data, and waits for synod bootstrap");
    }
    if (caller != null && caller.role() != Identity.Role.OPERATOR && !isFounder(caller)) {
      return new Refusal(
          "the bootstrap needs the certificate of an operator or of a node in members, not that of "
              + caller);
    }
    if (bootstrap.isOrder()) {
      order.countDown();
    }
    return ticket;
  }

  /** Returns true if the order has arrived within the timeout. */
  public boolean awaitOrder(final long timeoutMs) throws InterruptedException {
    return order.await(timeoutMs, TimeUnit.MILLISECONDS);
  }

  /**
   * Returns the value of {@link Ticket#agreed}. It omits the application's version, whose default
   * needs a state machine.
   */
  static int checksum(final Configuration origin, final String application) {
    return NodeConfig.fingerprint(
        origin.withAgreedSettings(origin.agreed().withApplicationVersion(1)), application);
  }

  /** Returns the value of {@link Ticket#members}. */
  static String membersOf(final NodeConfig config) {
    return config.listedMembers().stream()
        .map(each -> each.member().id() + "=" + each.endpoint())
        .collect(Collectors.joining(","));
  }

  private boolean isFounder(final Identity caller) {
    return config.configuration().members().stream()
        .anyMatch(member -> MemberService.names(caller, member, config));
  }
}
