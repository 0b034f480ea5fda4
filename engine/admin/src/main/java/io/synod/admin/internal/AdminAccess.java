package io.synod.admin.internal;

import static org.eclipse.jetty.http.HttpStatus.FORBIDDEN_403;
import static org.eclipse.jetty.http.HttpStatus.UNAUTHORIZED_401;

import io.synod.server.internal.admin.AdminResponse;
import io.synod.server.internal.admin.AdminSource;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/**
 * Decides who may call a route, and logs the refusals. Each check returns the response that refuses
 * the request, or null if the request may be served.
 *
 * <p>Tokens are bearer tokens (RFC 6750). A browser never sends one on its own, so a request with a
 * valid token cannot be forged by another web site. A request without a token must also pass the
 * checks of {@link CrossSitePolicy}.
 */
final class AdminAccess {
  private static final String SCHEME = "Bearer ";

  /** Browsers and reverse proxies connect from loopback on behalf of somebody else. */
  private static final List<String> INDIRECT_HEADERS =
      List.of("Origin", "Referer", "Sec-Fetch-Site", "Forwarded", "X-Forwarded-For", "Via");

  private static final String SEND_TOKEN =
      " with --token, or send the header Authorization: Bearer TOKEN";

  private final AdminSettings settings;
  private final CrossSitePolicy sites;
  private final Consumer<String> denied;

  /**
   * Creates the policy.
   *
   * @param denied receives a log line for each request that is refused. Anybody can cause these, so
   *     the consumer must limit their rate.
   */
  AdminAccess(final AdminSettings settings, final Consumer<String> denied) {
    this.settings = settings;
    this.denied = denied;
    sites = new CrossSitePolicy(settings);
  }

  static boolean isTls(final Request request) {
    return request.getConnectionMetaData().getConnection().getEndPoint().isSecure();
  }

  static InetAddress caller(final Request request) {
    return ((InetSocketAddress) request.getConnectionMetaData().getRemoteSocketAddress())
        .getAddress();
  }

  /**
   * Adds the CORS header to the response if the page that has sent the request may read it.
   *
   * @return how far that page is trusted.
   */
  CrossSitePolicy.Origin share(
      final Request request, final AdminSource node, final HttpFields.Mutable response) {
    final CrossSitePolicy.Origin origin = sites.origin(request, node);
    // A neighbour gets no data without a token, but may learn that it needs one.
    if (origin != CrossSitePolicy.Origin.FOREIGN) {
      CrossSitePolicy.share(request, response);
    }
    return origin;
  }

  /**
   * Checks that a request has arrived at {@code admin.bind.address}, and with TLS if that is on.
   */
  AdminResponse checkConnection(final Request request) {
    final InetAddress local =
        ((InetSocketAddress) request.getConnectionMetaData().getLocalSocketAddress()).getAddress();
    if (!settings.adminAddress().isAnyLocalAddress() && !settings.adminAddress().equals(local)) {
      return refuse(
          request, FORBIDDEN_403, "this node serves its admin API only on its admin.bind.address");
    }
    if (settings.certificate() != null && !isTls(request)) {
      return refuse(
          request,
          FORBIDDEN_403,
          "this node serves its admin API only with TLS: use https, or --ca-cert or --tls");
    }
    return null;
  }

  /** Checks the caller of a route that is not public. */
  AdminResponse checkCaller(
      final Request request,
      final Access access,
      final CrossSitePolicy.Origin origin,
      final AdminSource node) {
    final String authorization = request.getHeaders().get(HttpHeader.AUTHORIZATION);
    if (settings.adminToken() == null) {
      return access == Access.ADMIN ? checkLoopback(request) : checkSite(request, origin, node);
    }
    if (authorization == null && access == Access.READ && settings.readToken() == null) {
      return checkSite(request, origin, node);
    }
    if (isToken(authorization, settings.adminToken())) {
      return null;
    }
    if (isToken(authorization, settings.readToken())) {
      return access == Access.READ
          ? null
          : refuse(
              request,
              FORBIDDEN_403,
              "the read token does not allow this operation; pass the node's admin.token.file"
                  + SEND_TOKEN);
    }
    return refuse(
        request,
        UNAUTHORIZED_401,
        access == Access.READ && settings.readToken() != null
            ? "the token is missing or wrong; pass the node's admin.read.token.file" + SEND_TOKEN
            : "the admin token is missing or wrong; pass the node's admin.token.file" + SEND_TOKEN);
  }

  /** Checks that a request without a token does not come from another web site. */
  AdminResponse checkSite(
      final Request request, final CrossSitePolicy.Origin origin, final AdminSource node) {
    if (origin != CrossSitePolicy.Origin.OWN) {
      return refuse(
          request,
          FORBIDDEN_403,
          "the request comes from a page that no member has served; open the console at a"
              + " member's address, or send a token");
    }
    if (sites.mayBeRebound(request, node)) {
      return refuse(
          request,
          FORBIDDEN_403,
          "the Host header names no member, so the request may come from another web site; use"
              + " the member's address or an IP address, or send a token");
    }
    return null;
  }

  private AdminResponse checkLoopback(final Request request) {
    // Browsers send Sec-Fetch-Site to localhost and 127.0.0.1, but not to other names of the host.
    if (caller(request).isLoopbackAddress()
        && INDIRECT_HEADERS.stream().noneMatch(request.getHeaders()::contains)
        && (!CrossSitePolicy.mayBeBrowser(request) || CrossSitePolicy.namesLoopback(request))) {
      return null;
    }
    return refuse(
        request,
        FORBIDDEN_403,
        "this node has no admin token, so it serves this operation only to direct requests from a"
            + " loopback address; set admin.token.file on the node and pass the same file with"
            + " --token");
  }

  private static boolean isToken(final String authorization, final String token) {
    return token != null
        && authorization != null
        && authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
        && MessageDigest.isEqual(
            authorization.substring(SCHEME.length()).getBytes(StandardCharsets.UTF_8),
            token.getBytes(StandardCharsets.UTF_8));
  }

  private AdminResponse refuse(final Request request, final int status, final String reason) {
    denied.accept(
        "refused an HTTP request, because "
            + reason.split("[;:]", 2)[0]
            + ": "
            + request.getMethod()
            + " "
            + request.getHttpURI().getPath()
            + " from "
            + caller(request).getHostAddress());
    return JsonResponses.error(status, reason);
  }
}
