package io.synod.bench.baseline;

import io.synod.bench.load.Idle;
import io.synod.bench.process.Hosts;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * The settings that all processes of the baseline share. Buffer sizes match Synod's defaults.
 *
 * @param basePort the first of {@link #PORT_COUNT} UDP ports.
 * @param messageLength the length of a command in bytes, at least 8.
 */
public record BaselineSettings(
    Hosts hosts, int basePort, int messageLength, int mtuLength, Idle idle) {
  /** The term length of the stream from the leader to its followers. */
  public static final int LOG_TERM_LENGTH = 16 * 1024 * 1024;

  /** The term length of all other streams. Short terms stay in the CPU cache. */
  public static final int SHORT_TERM_LENGTH = 1024 * 1024;

  public static final int SOCKET_BUFFER_LENGTH = 2 * 1024 * 1024;

  /** All streams share one id, because each has its own port. */
  static final int STREAM_ID = 1;

  static final int FOLLOWERS = 2;

  /** The maximum number of media driver invocations in one busy duty cycle. */
  static final int MAX_INVOKES = 8;

  public static final int PORT_COUNT = 2 + 2 * FOLLOWERS;

  /** Returns settings for loopback, 64-byte messages and an MTU of 8 KiB. */
  public static BaselineSettings of(final int basePort, final Idle idle) {
    return new BaselineSettings(Hosts.LOOPBACK, basePort, 64, 8 * 1024, idle);
  }

  /** Returns the ports of the ingress and of the egress. */
  public List<Integer> clientPorts() {
    return List.of(basePort, basePort + 1);
  }

  InetSocketAddress echoAddress() {
    return new InetSocketAddress(hosts.node(0), basePort);
  }

  String ingress() {
    return channel(hosts.node(0), basePort);
  }

  String egress() {
    return channel(hosts.client(), basePort + 1);
  }

  /** The control address makes the socket of this channel use the IP version of the hosts. */
  String log() {
    return String.format(
        "aeron:udp?control-mode=manual|fc=max|term-length=%s|control=%s:0",
        LOG_TERM_LENGTH, hosts.node(0));
  }

  String follower(final int index) {
    return channel(hosts.node(1 + index), basePort + 2 + index);
  }

  String acknowledgements(final int index) {
    return channel(hosts.node(0), basePort + 2 + FOLLOWERS + index);
  }

  private static String channel(final String host, final int port) {
    return "aeron:udp?endpoint=" + host + ":" + port;
  }
}
