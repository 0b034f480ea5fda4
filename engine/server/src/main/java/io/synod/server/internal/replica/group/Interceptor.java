package io.synod.server.internal.replica.group;

import io.synod.paxos.ReplicaListener;
import io.synod.server.internal.statemachine.PushSink;
import io.synod.server.internal.statemachine.QueryApplier;
import io.synod.server.internal.statemachine.ReplySink;
import io.synod.server.internal.statemachine.UserCode;
import org.agrona.concurrent.NanoClock;

/**
 * Decorates the calls between the parts of a {@link ReplicaGroup}, so that the simulator's checkers
 * can watch them. A decorator must pass every call on. Production uses {@link #NONE}, which adds no
 * call.
 */
public interface Interceptor {
  /** Decorates nothing. */
  Interceptor NONE = new Interceptor() {};

  default ReplicaListener replica(final ReplicaListener target) {
    return target;
  }

  /** Decorates the clock that times the calls of the user's code. */
  default NanoClock stopwatch(final NanoClock target) {
    return target;
  }

  default UserCode.FailureListener failures(final UserCode.FailureListener target) {
    return target;
  }

  default ReplySink replies(final ReplySink target) {
    return target;
  }

  default PushSink pushes(final PushSink target) {
    return target;
  }

  default QueryApplier.Sink answers(final QueryApplier.Sink target) {
    return target;
  }
}
