package io.synod.admin.internal;

import static org.eclipse.jetty.http.HttpStatus.FORBIDDEN_403;
import static org.eclipse.jetty.http.HttpStatus.UNAUTHORIZED_401;

import io.synod.net.tls.Identity;
import io.synod.server.internal.node.admin.AdminResponse;
import io.synod.server.internal.node.admin.AdminSource;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Request;

/**
 * Decides who may call a route, and logs the refusals. Each check returns the response that refuses
 * the request, or null if the request may be served.
 *
 * <p>With TLS, an operator's certificate allows everything, a member's allows reading, and a
 * client's or an archiver's allows nothing. Browsers and Prometheus use tokens.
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

  /**
   * Returns the party whose certificate the caller has shown, or null. A browser shows its
   * certificate on behalf of any web site, so that one does not count.
   */
  static Identity party(final Request request) {
    final EndPoint.SslSessionData session =
        request.getConnectionMetaData().getConnection().getEndPoint().getSslSessionData();
    return session == null || session.peerCertificates() == null || isIndirect(request)
        ? null
        : Identity.of(session.peerCertificates()[0]);
  }

  private static boolean isIndirect(final Request request) {
    return INDIRECT_HEADERS.stream().anyMatch(request.getHeaders()::contains);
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
    if (settings.tls() != null && !isTls(request)) {
      return refuse(
          request,
          FORBIDDEN_403,
          "this node serves its admin API only with TLS: use https, or name an operator's directory with --identity");
    }
    return null;
  }

  /** Checks the caller of a route that is not public. */
  AdminResponse checkCaller(
      final Request request,
      final Access access,
      final CrossSitePolicy.Origin origin,
      final AdminSource node) {
    final Identity party = party(request);
    if (party != null && settings.tls().revocations().isRevoked(party)) {
      return refuse(
          request, FORBIDDEN_403, "the certificate is revoked: " + party + " needs a new one");
    }
    if (party != null && node != null && node.isUnlisted(party)) {
      return refuse(request, FORBIDDEN_403, "the cluster lists no such member: " + remedy(access));
    }
    final Identity.Role role = party == null ? null : party.role();
    final String authorization = request.getHeaders().get(HttpHeader.AUTHORIZATION);
    if (role == Identity.Role.OPERATOR || isToken(authorization, settings.adminToken())) {
      return null;
    }
    final boolean mayRead =
        role == Identity.Role.MEMBER || isToken(authorization, settings.readToken());
    if (access == Access.READ && mayRead) {
      return null;
    }
    if (settings.tls() == null && access == Access.ADMIN && settings.adminToken() == null) {
      return checkLoopback(request);
    }
    // A wrong token is refused even if none is needed, so that the mistake shows at once.
    if (settings.tls() == null
        && access == Access.READ
        && settings.readToken() == null
        && (authorization == null || settings.adminToken() == null)) {
      return checkSite(request, origin, node);
    }
    if (party == null && !mayRead) {
      return refuse(request, UNAUTHORIZED_401, "the token is missing or wrong; " + remedy(access));
    }
    final String credential =
        party == null
            ? "the read token"
            : (role == Identity.Role.ARCHIVER ? "an " : "a ") + role + "'s certificate";
    return refuse(
        request, FORBIDDEN_403, credential + " does not allow this operation; " + remedy(access));
  }

  /** Returns true if a request has a certificate or a valid token. Without TLS it may need none. */
  boolean hasCredential(final Request request) {
    return party(request) != null
        || hasAdminToken(request)
        || isToken(request.getHeaders().get(HttpHeader.AUTHORIZATION), settings.readToken());
  }

  boolean hasAdminToken(final Request request) {
    return isToken(request.getHeaders().get(HttpHeader.AUTHORIZATION), settings.adminToken());
  }

  private String remedy(final Access access) {
    final String file =
        access == Access.READ && settings.readToken() != null
            ? "admin.read.token.file"
            : "admin.token.file";
    return (settings.tls() == null ? "" : "name an operator's directory with --identity, or ")
        + "pass the node's "
        + file
        + " with --token or in the header Authorization: Bearer TOKEN";
  }

  /** Checks that a request without a token does not come from another web site. */
  private AdminResponse checkSite(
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
        && !isIndirect(request)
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
