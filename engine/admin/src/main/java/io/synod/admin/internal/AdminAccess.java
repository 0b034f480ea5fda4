package io.synod.admin.internal;

import io.synod.server.internal.admin.AdminResponse;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;

/**
 * Decides who may call the HTTP operations that change a node or reveal its state, and logs every
 * decision.
 *
 * <p>If the node has an admin token, every caller must present it as a bearer token (RFC 6750).
 * Otherwise only direct callers on a loopback address are served.
 */
public final class AdminAccess {
  private static final String SCHEME = "Bearer ";

  /** Browsers and reverse proxies connect from loopback on behalf of somebody else. */
  private static final List<String> INDIRECT_HEADERS =
      List.of("Origin", "Referer", "Sec-Fetch-Site", "Forwarded", "X-Forwarded-For", "Via");

  private static final Pattern LITERAL_HOST = Pattern.compile("localhost|[0-9.]+|\\[.*]");

  private final byte[] token;
  private final String hostName;
  private final Consumer<String> granted;
  private final Consumer<String> denied;

  /**
   * Creates the policy.
   *
   * @param token the admin token, or null to serve loopback callers only.
   * @param hostName the node's advertised host, by which loopback callers may address it.
   * @param granted receives a log line for each request that is served.
   * @param denied receives a log line for each request that is refused. Anybody can cause these, so
   *     the consumer must limit their rate.
   */
  public AdminAccess(
      final String token,
      final String hostName,
      final Consumer<String> granted,
      final Consumer<String> denied) {
    this.token = token == null ? null : token.getBytes(StandardCharsets.UTF_8);
    this.hostName = hostName;
    this.granted = granted;
    this.denied = denied;
  }

  /** Returns the response that refuses the request, or null if the request may be served. */
  AdminResponse check(final Request request) {
    final InetSocketAddress caller =
        (InetSocketAddress) request.getConnectionMetaData().getRemoteSocketAddress();
    final AdminResponse refusal =
        token == null
            ? checkLoopback(caller, request)
            : checkToken(request.getHeaders().get(HttpHeader.AUTHORIZATION));
    final String operation =
        request.getMethod()
            + " "
            + (refusal == null
                ? request.getHttpURI().getPathQuery()
                : request.getHttpURI().getPath())
            + " from "
            + caller.getAddress().getHostAddress();
    if (refusal == null) {
      granted.accept("admin request " + operation);
    } else {
      final String reason =
          token == null ? "did not come directly from loopback" : "had no valid admin token";
      denied.accept("refused an admin request that " + reason + ": " + operation);
    }
    return refusal;
  }

  private AdminResponse checkLoopback(final InetSocketAddress caller, final Request request) {
    if (caller.getAddress().isLoopbackAddress()
        && INDIRECT_HEADERS.stream().noneMatch(request.getHeaders()::contains)
        && isOwnName(Request.getServerName(request))) {
      return null;
    }
    return Json.error(
        HttpStatus.FORBIDDEN_403,
        "this node has no admin token, so it serves this operation only to direct requests from a"
            + " loopback address; set admin.token.file on the node and pass the same file with"
            + " --token");
  }

  /** A web page can point its own name at a loopback address (DNS rebinding). */
  private boolean isOwnName(final String host) {
    return LITERAL_HOST.matcher(host).matches() || host.equalsIgnoreCase(hostName);
  }

  private AdminResponse checkToken(final String authorization) {
    if (authorization != null
        && authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
        && MessageDigest.isEqual(
            authorization.substring(SCHEME.length()).getBytes(StandardCharsets.UTF_8), token)) {
      return null;
    }
    return Json.error(
        HttpStatus.UNAUTHORIZED_401,
        "the admin token is missing or wrong; pass the node's admin.token.file with --token, or send"
            + " the header Authorization: Bearer TOKEN");
  }
}
