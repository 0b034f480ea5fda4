package io.synod.admin.internal;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The table of the requests that an {@link AdminServer} answers. It is filled before the server
 * starts, and does not change afterwards.
 *
 * <p>A path that ends with {@code /*} matches every path below it, and {@code
 * AdminExchange.argument()} returns the remainder. The first route that matches is used.
 */
public final class Routes {
  /** Answers one request, at once or later. Several threads call a handler at the same time. */
  @FunctionalInterface
  public interface Handler {
    void handle(AdminExchange exchange) throws IOException;
  }

  record Route(String method, String path, Access access, Handler handler) {
    boolean matches(final String requested) {
      return path.endsWith("/*")
          ? requested.regionMatches(0, path, 0, path.length() - 1)
          : requested.equals(path);
    }
  }

  private final List<Route> routes = new ArrayList<>();

  Routes() {}

  /** Adds a route for GET requests. */
  public void get(final String path, final Access access, final Handler handler) {
    routes.add(new Route("GET", path, access, handler));
  }

  /**
   * Adds a route for POST requests, which always need {@link Access#ADMIN}. The handler is called
   * only if the body is empty or a JSON object.
   */
  void post(final String path, final Handler handler) {
    routes.add(new Route("POST", path, Access.ADMIN, handler));
  }

  /** Returns the methods of a path, separated by commas, or an empty string if it has no route. */
  String methods(final String path) {
    return routes.stream()
        .filter(route -> route.matches(path))
        .map(Route::method)
        .distinct()
        .collect(Collectors.joining(", "));
  }

  /** Returns the route of a request, or null if there is none. */
  Route find(final String method, final String path) {
    for (final Route route : routes) {
      if (route.method().equals(method) && route.matches(path)) {
        return route;
      }
    }
    return null;
  }

  List<Route> all() {
    return List.copyOf(routes);
  }
}
