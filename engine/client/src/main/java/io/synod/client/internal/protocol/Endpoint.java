package io.synod.client.internal.protocol;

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

  /**
   * Validates the endpoint.
   *
   * @throws IllegalArgumentException if the host is invalid or the port is out of range.
   */
  public Endpoint {
    if (host.isEmpty() || host.length() > MAX_HOST_LENGTH || !isHost(host)) {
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
    if (host.startsWith("[")) {
      return true;
    }
    final String[] parts = host.split("\\.", -1);
    if (parts.length != 4) {
      return false;
    }
    for (final String part : parts) {
      if (part.isEmpty() || part.length() > 3 || !part.chars().allMatch(Endpoint::isDigit)) {
        return false;
      }
      if (Integer.parseInt(part) > 255) {
        return false;
      }
    }
    return true;
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }

  private static boolean isHost(final String host) {
    if (host.startsWith("[")) {
      return host.endsWith("]")
          && host.length() > 2
          && host.substring(1, host.length() - 1).chars().allMatch(Endpoint::isIpv6);
    }
    return host.chars()
        .allMatch(c -> isDigit(c) || isLetter(c) || c == '.' || c == '-' || c == '_');
  }

  private static boolean isIpv6(final int c) {
    return isDigit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F') || c == ':' || c == '.';
  }

  private static boolean isLetter(final int c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }

  private static boolean isDigit(final int c) {
    return c >= '0' && c <= '9';
  }
}
