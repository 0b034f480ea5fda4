package io.synod.server.internal.observe.health;

import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.peers.wire.PeerEncoder;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Reports peers that run another application.
 *
 * <p>The application's name is part of the fingerprint in every message, so the decoder drops the
 * messages of such a peer at no extra cost. The fingerprint does not reveal the name, so each node
 * also sends its name to its peers once a second.
 */
public final class ApplicationCheck {
  private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long WARNING_TIMEOUT_NS = 10 * INTERVAL_NS;

  private final String application;

  private final int nodeId;
  private int[] memberIds;
  private final PeerEncoder encoder;
  private final Consumer<String> logger;
  private String[] mismatches;
  private long[] mismatchNs;
  private volatile List<String> warnings = List.of();
  private Configuration members;
  private boolean hasSent;
  private long sentNs;

  /** Creates a check, which sends nothing if the application's name is empty. */
  public ApplicationCheck(
      final String application,
      final Configuration members,
      final int nodeId,
      final PeerEncoder encoder,
      final Consumer<String> logger) {
    this.application = application;

    this.nodeId = nodeId;
    this.encoder = encoder;
    this.logger = logger;
    reconfigure(members);
  }

  /** Checks the members of another configuration from now on. */
  public void reconfigure(final Configuration latest) {
    members = latest;
    warnings = List.of();
    memberIds = members.members().stream().mapToInt(Member::id).toArray();
    mismatches = new String[memberIds.length];
    mismatchNs = new long[memberIds.length];
  }

  public void doSlowWork(final long nowNs) {
    if (application.isEmpty() || (hasSent && nowNs - sentNs < INTERVAL_NS)) {
      return;
    }
    hasSent = true;
    sentNs = nowNs;
    for (int i = 0; i < memberIds.length; i++) {
      if (memberIds[i] != nodeId) {
        encoder.hello(memberIds[i], application);
      }
      if (mismatches[i] != null && nowNs - mismatchNs[i] > WARNING_TIMEOUT_NS) {
        update(i, null);
      }
    }
  }

  /** Handles the name of a peer whose fingerprint differs from this node's. */
  public void onForeignHello(final String name, final int from) {
    final int index = members.indexOf(from);
    if (index < 0) {
      return;
    }
    mismatchNs[index] = sentNs;
    if (name.equals(application)) {
      update(index, null);
      return;
    }
    final String mismatch =
        "node "
            + from
            + " runs application "
            + name.replaceAll("[^!-~]", "?")
            + ", but this node runs "
            + application
            + ", so its messages are dropped: run one application with one application.name on"
            + " every node";
    if (mismatches[index] == null) {
      logger.accept(mismatch);
    }
    update(index, mismatch);
  }

  /** One line for each peer that recently named another application. Any thread may call this. */
  public List<String> warnings() {
    return warnings;
  }

  private void update(final int index, final String mismatch) {
    mismatches[index] = mismatch;
    warnings = Arrays.stream(mismatches).filter(Objects::nonNull).toList();
  }
}
