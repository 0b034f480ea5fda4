package io.synod.server;

import io.synod.api.Application;
import io.synod.api.Authoriser;
import io.synod.api.EventFilter;
import io.synod.api.StateMachine;
import io.synod.api.Throttle;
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

  /**
   * Returns the throttle for the clients' requests; see {@link NodeContext#throttle}.
   *
   * @param machine the node's result of {@link #createStateMachine}, which the throttle may read.
   */
  default Optional<Throttle> throttle(final StateMachine machine) {
    return Optional.empty();
  }

  /** Returns the filter for the event feed; see {@link NodeContext#eventFilter}. */
  default Optional<EventFilter> eventFilter() {
    return Optional.empty();
  }
}
