package io.synod.server.internal.replica.membership;

import io.synod.paxos.Replica;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.common.MembershipChangeException.Reason;
import java.util.Locale;

/** Creates the exceptions with which a configuration change is rejected. */
@SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are not a dependency.
final class Rejections {
  private Rejections() {}

  static MembershipChangeException invalid(final String format, final Object... arguments) {
    return of(Reason.INVALID, String.format(Locale.ROOT, format, arguments));
  }

  static MembershipChangeException notReady(final String format, final Object... arguments) {
    return of(Reason.NOT_READY, String.format(Locale.ROOT, format, arguments));
  }

  static MembershipChangeException of(final Reason reason, final String message) {
    return new MembershipChangeException(reason, Replica.NO_LEADER, message);
  }
}
