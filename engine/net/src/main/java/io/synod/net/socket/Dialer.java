package io.synod.net.socket;

import io.synod.net.protocol.Endpoint;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/**
 * Opens one TCP connection without blocking. It resolves the host name again and tries each of its
 * addresses. If the caller gives up on an address that does not answer, the next connection to the
 * endpoint begins with the following address.
 */
public final class Dialer {
  private static final int MAX_REMEMBERED = 1024;

  /** If the name service fails or takes longer than this, the last known addresses are used. */
  private static final long LOOKUP_PATIENCE_NS = TimeUnit.MILLISECONDS.toNanos(50);

  /** For each endpoint with several addresses, the index of the address to try first. */
  private static final Map<Endpoint, Integer> FIRST_ADDRESS = new ConcurrentHashMap<>();

  private final Endpoint endpoint;
  private final long startNs = System.nanoTime();
  private CompletableFuture<List<InetAddress>> lookup;
  private List<InetAddress> addresses;
  private int index;
  private int failures;
  private SocketChannel channel;

  public Dialer(final Endpoint endpoint) {
    this.endpoint = endpoint;
  }

  /** Returns the channel of the current attempt, or null while the name is being resolved. */
  public SocketChannel channel() {
    return channel;
  }

  /**
   * Advances the attempt, and returns true if {@link #channel} is connected.
   *
   * @throws IOException if the name does not resolve, or if all its addresses have failed.
   */
  public boolean poll() throws IOException {
    if (addresses == null && !resolve()) {
      return false;
    }
    while (true) {
      try {
        if (channel == null) {
          channel = SocketChannel.open();
          channel.configureBlocking(false);
          channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
          channel.connect(new InetSocketAddress(addresses.get(index), endpoint.port()));
        }
        return channel.finishConnect() && requireOtherSocket();
      } catch (final IOException | UnsupportedOperationException | IllegalArgumentException e) {
        abandon();
        if (++failures >= addresses.size()) {
          throw e instanceof IOException known ? known : new IOException(e.toString(), e);
        }
      }
    }
  }

  /** Closes an attempt that has not succeeded. */
  public void abandon() {
    CloseHelper.quietClose(channel);
    channel = null;
    if (addresses != null && addresses.size() > 1) {
      index = (index + 1) % addresses.size();
      if (FIRST_ADDRESS.size() >= MAX_REMEMBERED) {
        FIRST_ADDRESS.clear();
      }
      FIRST_ADDRESS.put(endpoint, index);
    }
  }

  /** A socket that calls a closed local port can be given that port, and then blocks the node. */
  private boolean requireOtherSocket() throws IOException {
    if (channel.getLocalAddress().equals(channel.getRemoteAddress())) {
      channel.setOption(StandardSocketOptions.SO_LINGER, 0);
      throw new ConnectException("Connection refused");
    }
    return true;
  }

  private boolean resolve() throws UnknownHostException {
    if (lookup == null) {
      lookup = HostLookup.start(endpoint);
    }
    final boolean isDone = lookup != null && lookup.isDone();
    if (isDone && !lookup.join().isEmpty()) {
      addresses = lookup.join();
    } else if (isDone || System.nanoTime() - startNs >= LOOKUP_PATIENCE_NS) {
      addresses = HostLookup.LAST_KNOWN.get(endpoint.host());
    }
    if (addresses == null && isDone) {
      throw new UnknownHostException(
          "the host name " + endpoint.host() + " does not resolve; check the name and DNS");
    } else if (addresses == null) {
      return false;
    }
    index = FIRST_ADDRESS.getOrDefault(endpoint, 0) % addresses.size();
    return true;
  }
}
