package io.synod.admin.internal;

import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.node.admin.AdminSource;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.server.Request;

/**
 * Tells the console apart from other web sites in an operator's browser.
 *
 * <p>The console is served by one member and calls all of them, so the members allow each other's
 * origins (CORS). Jetty's CrossOriginHandler does not fit, because the members change at run time.
 */
final class CrossSitePolicy {
  /** How far the page that has sent a request is trusted. */
  enum Origin {
    /** The request has no Origin header, or comes from a page that a member has served. */
    OWN,

    /** The page is on another port of a member's host. It may read responses with a token. */
    NEIGHBOUR,

    /** The page belongs to another site, and may read no response. */
    FOREIGN
  }

  private static final HttpField[] HEADERS = {
    new PreEncodedHttpField("X-Content-Type-Options", "nosniff"),
    new PreEncodedHttpField("X-Frame-Options", "DENY"),
    new PreEncodedHttpField("Cross-Origin-Resource-Policy", "same-origin"),
    new PreEncodedHttpField(HttpHeader.CACHE_CONTROL, "no-store"),
    new PreEncodedHttpField(HttpHeader.VARY, "Origin")
  };

  private static final Pattern ORIGIN = Pattern.compile("(https?)://([^/]+?)(?::([0-9]{1,5}))?");
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[0-9.]+|\\[::1]");

  /** Matches the IP addresses, and the names that nobody can register in the public DNS. */
  private static final Pattern PRIVATE_NAME =
      Pattern.compile("[0-9.]+|\\[.*]|[^.]+|.*\\.(localhost|local|internal|svc|home\\.arpa)\\.?");

  private final AdminSettings settings;

  CrossSitePolicy(final AdminSettings settings) {
    this.settings = settings;
  }

  /** Adds the headers that keep other sites from framing or embedding a response. */
  static void protect(final HttpFields.Mutable response) {
    for (final HttpField header : HEADERS) {
      response.put(header);
    }
  }

  /** Lets the page that has sent a request read the response. */
  static void share(final Request request, final HttpFields.Mutable response) {
    final String origin = request.getHeaders().get(HttpHeader.ORIGIN);
    if (origin != null) {
      response.put(HttpHeader.ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    }
  }

  /** Adds the headers that answer a preflight request. */
  static void allowRequests(final HttpFields.Mutable response) {
    response.put(HttpHeader.ACCESS_CONTROL_ALLOW_METHODS, "GET, POST");
    response.put(HttpHeader.ACCESS_CONTROL_ALLOW_HEADERS, "Authorization, Content-Type");
    response.put(HttpHeader.ACCESS_CONTROL_MAX_AGE, "600");
  }

  /**
   * Returns false if no browser has sent the request. A browser always sends Accept-Encoding, and a
   * script cannot remove it. It omits Origin and Sec-Fetch-Site from some requests.
   */
  static boolean mayBeBrowser(final Request request) {
    return request.getHeaders().contains(HttpHeader.ACCEPT_ENCODING);
  }

  /**
   * Classifies the Origin header of a request.
   *
   * @param node null while the node starts.
   */
  Origin origin(final Request request, final AdminSource node) {
    final String origin = request.getHeaders().get(HttpHeader.ORIGIN);
    if (origin == null) {
      return Origin.OWN;
    }
    final Matcher parts = ORIGIN.matcher(origin);
    final boolean isTls = settings.tls() != null;
    if (!parts.matches() || (isTls && parts.group(1).equals("http"))) {
      return Origin.FOREIGN;
    }
    final String host = parts.group(2);
    final int defaultPort = parts.group(1).equals("http") ? 80 : 443;
    final int port = parts.group(3) == null ? defaultPort : Integer.parseInt(parts.group(3));
    if (apis(node).anyMatch(api -> api.port() == port && isSameHost(api.host(), host))) {
      return Origin.OWN;
    }
    return apis(node).anyMatch(api -> isSameHost(api.host(), host))
        ? Origin.NEIGHBOUR
        : Origin.FOREIGN;
  }

  /**
   * Returns true if a web site may have pointed its own name at this node (DNS rebinding). The
   * browser would then treat the node as part of that site. TLS prevents this, because the browser
   * checks the certificate.
   */
  boolean mayBeRebound(final Request request, final AdminSource node) {
    if (!mayBeBrowser(request) || AdminAccess.isTls(request)) {
      return false;
    }
    final String host = Request.getServerName(request).toLowerCase(Locale.ROOT);
    return !PRIVATE_NAME.matcher(host).matches()
        && apis(node).noneMatch(api -> isSameHost(api.host(), host));
  }

  /** Returns true if a request names this host in a way that no other site can. */
  static boolean namesLoopback(final Request request) {
    return LOOPBACK.matcher(Request.getServerName(request)).matches();
  }

  private Stream<Endpoint> apis(final AdminSource node) {
    // Streams are lazy, so the membership is read only if the settings do not match.
    return Stream.concat(
        settings.knownApis().stream(),
        Stream.ofNullable(node).flatMap(source -> MembersJson.adminApis(source).stream()));
  }

  private static boolean isSameHost(final String one, final String other) {
    return one.equalsIgnoreCase(other)
        || (LOOPBACK.matcher(one).matches() && LOOPBACK.matcher(other).matches());
  }
}
