package io.synod.server.internal.peers.transport;

import io.synod.codec.peer.Durability;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.TlsContext;
import io.synod.paxos.Configuration;
import io.synod.server.common.DriverMode;
import io.synod.server.common.IdleStrategyType;
import io.synod.server.internal.config.HostNames;
import io.synod.server.internal.config.NetworkTap;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.peers.transport.TransportSettings.Limits;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Builds transport settings with small buffers, including values that no node setting offers. */
final class TestSettings {
  private static final int CONTROL_TERM_BYTES = 1 << 18;

  private final int nodeId;
  private final Configuration configuration;
  private final Map<Integer, Endpoint> addresses = new HashMap<>();
  private TlsContext tls;
  private long keyDatagrams = Limits.DEFAULT.keyDatagrams();
  private long keyMs = Limits.DEFAULT.keyMs();
  private Endpoint bindAddress;
  private HostNames hostNames = HostNames.SYSTEM;
  private DriverMode driverMode = DriverMode.INVOKER;
  private Path aeronDirectory;
  private int termBytes = 1 << 20;
  private int maxValueBytes = 1 << 16;
  private int socketBufferBytes = Limits.DEFAULT.socketBufferBytes();
  private int receiveWindowBytes = Limits.DEFAULT.receiveWindowBytes();
  private long imageLivenessMs = Limits.DEFAULT.imageLivenessMs();
  private long clientLivenessMs = Limits.DEFAULT.clientLivenessMs();
  private long reopenMs = Limits.DEFAULT.reopenMs();
  private long rejoinMs = Limits.DEFAULT.rejoinMs();

  TestSettings(final int nodeId, final Configuration configuration) {
    this.nodeId = nodeId;
    this.configuration = configuration;
  }

  int nodeId() {
    return nodeId;
  }

  Endpoint address(final int id) {
    return addresses.get(id);
  }

  TestSettings address(final int id, final Endpoint value) {
    addresses.put(id, value);
    return this;
  }

  TlsContext tls() {
    return tls;
  }

  TestSettings tls(final TlsContext value) {
    tls = value;
    return this;
  }

  TestSettings keyLimits(final long datagrams, final long ms) {
    keyDatagrams = datagrams;
    keyMs = ms;
    return this;
  }

  TestSettings bindAddress(final Endpoint value) {
    bindAddress = value;
    return this;
  }

  TestSettings hostNames(final HostNames value) {
    hostNames = value;
    return this;
  }

  TestSettings driverMode(final DriverMode value) {
    driverMode = value;
    return this;
  }

  TestSettings aeronDirectory(final Path value) {
    aeronDirectory = value;
    return this;
  }

  TestSettings termBytes(final int value) {
    termBytes = value;
    return this;
  }

  TestSettings maxValueBytes(final int value) {
    maxValueBytes = value;
    return this;
  }

  TestSettings socketBufferBytes(final int value) {
    socketBufferBytes = value;
    return this;
  }

  TestSettings receiveWindowBytes(final int value) {
    receiveWindowBytes = value;
    return this;
  }

  TestSettings imageLivenessMs(final long value) {
    imageLivenessMs = value;
    return this;
  }

  TestSettings clientLivenessMs(final long value) {
    clientLivenessMs = value;
    return this;
  }

  TestSettings reopenMs(final long value) {
    reopenMs = value;
    return this;
  }

  TestSettings rejoinMs(final long value) {
    rejoinMs = value;
    return this;
  }

  TransportSettings build() {
    return new TransportSettings(
        TestCluster.CLUSTER_ID,
        nodeId,
        withAddresses(),
        0,
        Durability.REPLICATED,
        bindAddress == null ? address(nodeId) : bindAddress,
        hostNames,
        NetworkTap.NONE,
        driverMode,
        true,
        aeronDirectory,
        IdleStrategyType.YIELD,
        NodeSettings.MTU.defaultValue().intValue(),
        termBytes,
        maxValueBytes,
        true,
        tls != null,
        new Limits(
            CONTROL_TERM_BYTES,
            socketBufferBytes,
            receiveWindowBytes,
            imageLivenessMs,
            clientLivenessMs,
            reopenMs,
            rejoinMs,
            keyDatagrams,
            keyMs));
  }

  private Configuration withAddresses() {
    return new Configuration(
        configuration.number(),
        configuration.instance(),
        configuration.members().stream()
            .map(member -> member.withAddress(String.valueOf(address(member.id()))))
            .toList(),
        configuration.removed(),
        configuration.introductions(),
        configuration.quorums(),
        configuration.agreed(),
        configuration.highestId(),
        configuration.requestId());
  }
}
