package io.synod.server;

import io.synod.api.Application;
import io.synod.api.Authoriser;
import java.util.Optional;

/**
 * An {@link Application} that also has code outside its state machine. It is registered and
 * selected like any other. {@code synod node} calls each method once before the node starts, and
 * does not start if one throws. Other commands never call them.
 */
public interface NodeApplication extends Application {

  /** Returns the check of the clients' requests; see {@link NodeContext#authoriser}. */
  default Optional<Authoriser> authoriser() {
    return Optional.empty();
  }
}
