package io.synod.admin.internal.console;

import io.synod.admin.internal.Access;
import io.synod.admin.internal.JsonResponses;
import io.synod.admin.internal.Routes;
import io.synod.server.internal.node.admin.AdminResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Serves the web console's static files under {@code /console/}. The files hold no data, so they
 * need no token. The scripts in the browser get everything else from the admin API of each member.
 */
public final class ConsoleFiles {
  /**
   * Only the console's own files may run, and the browser rejects any assignment of HTML. Requests
   * may go to any host, because the members change while the page is open.
   */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
          + " connect-src 'self' http: https:; base-uri 'none'; form-action 'none';"
          + " frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

  /** The version must be the one in the POM. */
  private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";

  private static final Map<String, String> LIBRARIES =
      Map.of("uplot.js", UPLOT + "uPlot.iife.min.js", "uplot.css", UPLOT + "uPlot.min.css");
  private static final Pattern NAME = Pattern.compile("[a-z]+\\.(html|css|js|svg)");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  /** The location is relative, so that it also works below the path of a reverse proxy. */
  private static final AdminResponse REDIRECT =
      new AdminResponse(
          HttpURLConnection.HTTP_MOVED_TEMP, Map.of("Location", "console/"), new byte[0]);

  private ConsoleFiles() {}

  /** Adds the routes of the files, and redirects to the page. */
  public static void addRoutes(final Routes routes) {
    routes.get("/", Access.PUBLIC, exchange -> exchange.send(REDIRECT));
    routes.get("/console", Access.PUBLIC, exchange -> exchange.send(REDIRECT));
    routes.get("/console/*", Access.PUBLIC, exchange -> exchange.send(file(exchange.argument())));
  }

  /** Returns a file of the console, the page itself for an empty name, or the status 404. */
  public static AdminResponse file(final String name) throws IOException {
    return file(ConsoleFiles.class, name.isEmpty() ? "index.html" : name);
  }

  /**
   * Returns a resource in the package of a class with the console's headers, or the status 404.
   * Files are not cached, because a page is loaded rarely and a node's heap is small.
   */
  public static AdminResponse file(final Class<?> owner, final String name) throws IOException {
    try (InputStream content =
        NAME.matcher(name).matches()
            ? owner.getResourceAsStream(LIBRARIES.getOrDefault(name, name))
            : null) {
      if (content == null) {
        return JsonResponses.error(
            HttpURLConnection.HTTP_NOT_FOUND, "the console has no such file");
      }
      final Map<String, String> headers =
          Map.of(
              "Content-Type",
              TYPES.get(name.substring(name.indexOf('.') + 1)) + "; charset=utf-8",
              "Content-Security-Policy",
              POLICY,
              "Referrer-Policy",
              "no-referrer",
              "Cache-Control",
              "no-cache");
      return new AdminResponse(HttpURLConnection.HTTP_OK, headers, content.readAllBytes());
    }
  }
}
