package io.synod.net.protocol;

import java.util.regex.Pattern;

/**
 * A validated host and port. Only characters that cannot change the meaning of an Aeron channel URI
 * are accepted, so an endpoint from the network cannot inject channel parameters.
 *
 * @param host a name or a numeric address. An IPv6 address is in brackets.
 * @param port from 0 to 65535. With 0, the operating system chooses the port.
 */
public record Endpoint(String host, int port) {

  private static final int MAX_HOST_LENGTH = 253;
  private static final int MAX_PORT = 0xFFFF;
  private static final Pattern HOST = Pattern.compile("[\\w.-]+|\\[[\\p{XDigit}:.]+]");
  private static final String OCTET = "(25[0-5]|2[0-4]\\d|[01]?\\d?\\d)";
  private static final Pattern IPV4 = Pattern.compile("(" + OCTET + "\\.){3}" + OCTET);

  /**
   * Validates the endpoint.
   *
   * @throws IllegalArgumentException if the host is invalid or the port is out of range.
   */
  public Endpoint {
    if (host.length() > MAX_HOST_LENGTH || !HOST.matcher(host).matches()) {
      throw new IllegalArgumentException(
          "invalid host name or address: host=" + host + " (write IPv6 addresses in brackets)");
    }
    if (port < 0 || port > MAX_PORT) {
      throw new IllegalArgumentException(
          "the port must be from 0 to " + MAX_PORT + ": port=" + port);
    }
  }

  /**
   * Parses {@code host:port}.
   *
   * @throws IllegalArgumentException if the text is not a valid endpoint.
   */
  public static Endpoint parse(final String text) {
    final int colon = text.lastIndexOf(':');
    if (colon < 0) {
      throw new IllegalArgumentException("expected host:port: endpoint=" + text);
    }
    final int port;
    try {
      port = Integer.parseInt(text.substring(colon + 1));
    } catch (final NumberFormatException e) {
      throw new IllegalArgumentException("expected host:port: endpoint=" + text, e);
    }
    return new Endpoint(text.substring(0, colon), port);
  }

  /** Returns the default address of the admin API of the node at this address: the next port. */
  public Endpoint adminApi() {
    return new Endpoint(host, port + 1);
  }

  /** Returns true if the host is an IP address, which needs no name resolution. */
  public boolean isNumeric() {
    return host.startsWith("[") || IPV4.matcher(host).matches();
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
