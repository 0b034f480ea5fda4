package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/**
 * Breaks the rules by which clients and nodes validate each other's messages and deliver replies.
 */
final class ClientMutants {
  private static final String ADMISSION = "server.internal.clients.frontend.SessionAdmissionTest";
  private static final String HOSTILE = "server.internal.clients.frontend.HostileConnectionTest";
  private static final String THROTTLE = "server.internal.clients.frontend.RequestThrottleTest";

  static final List<Mutant> ALL =
      List.of(
          mutant("rest of a read dropped", "a frame may arrive in pieces")
              .edit("FrameChannel", "if (at < end && !isClosed) {", "if (false) {"),
          mutant("rest of a write dropped", "a stream may accept a part of a frame")
              .edit("FrameChannel", "output.remove(written);", "output.remove(output.size());"),
          mutant("back-pressured frame dropped", "a frame waits until the node accepts it")
              .edit("FrameChannel", "if (isBackPressured) { at = start; }", ""),
          mutant("refused reply dropped", "a reply that the queue refuses is sent later")
              .edit("BacklogPool", "append(message, length);", "")
              .failsTest(HOSTILE, "shouldDeliverEveryReplyInOrderToAClientThatReadsLate"),
          mutant("lower epoch admitted", "a replaced client is not admitted again")
              .edit(
                  "SessionAdmission",
                  "if (connection.request.epoch() < session.epoch()) {",
                  "if (false) {")
              .failsTest(ADMISSION, "shouldFenceEveryConnectionWithALowerEpoch"),
          mutant("second session on one connection", "a connection serves only one session")
              .edit("SessionAdmission", "connection.sessionId == sessionId", "true"),
          mutant("throttle ignored", "a throttled command stays out of the log")
              .edit("RequestChecks", "return throttle == null ? 0", "return true ? 0")
              .failsTest(THROTTLE, "shouldProposeOnlyTheCommandsThatPassAndServeOthersMeanwhile"));

  private ClientMutants() {}
}
