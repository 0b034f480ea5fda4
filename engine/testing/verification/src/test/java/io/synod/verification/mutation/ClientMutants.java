package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/**
 * Breaks the rules by which clients and nodes validate each other's messages and deliver replies.
 */
final class ClientMutants {
  private static final String ADMISSION = "server.internal.clients.frontend.SessionAdmissionTest";
  private static final String HOSTILE = "server.internal.clients.frontend.HostileConnectionTest";
  private static final String FAILING = "server.internal.clients.frontend.FailingCommandsTest";
  private static final String READERS = "server.internal.clients.frontend.ReaderDiversionTest";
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
          mutant("new leader stays silent", "a node tells its idle clients that it leads")
              .edit("ControlPublisher", "connection, Notice.LEADER", "connection")
              .failsTest(ADMISSION, "shouldTellIdleClientsWhenItLeadsAndAdmittedOnesWhenItStops"),
          mutant("lower epoch admitted", "a replaced client is not admitted again")
              .edit(
                  "SessionAdmission",
                  "if (connection.request.epoch() < session.epoch()) {",
                  "if (false) {")
              .failsTest(ADMISSION, "shouldFenceEveryConnectionWithALowerEpoch"),
          mutant("failures cost nothing", "a client waits after a failed command")
              .edit("ReplyBatcher", "connection.pause.penalise(clock.nanoTime());", "")
              .failsTest(FAILING, "shouldServeAnotherClientAtFullSpeedDuringAFlood"),
          mutant("throttle ignored", "a throttled command stays out of the log")
              .edit("RequestChecks", "if (delayNs != 0) {", "if (false) {")
              .failsTest(THROTTLE, "shouldProposeOnlyTheCommandsThatPassAndServeOthersMeanwhile"),
          mutant("throttle charges twice", "a throttle is asked once for each command")
              .edit("RequestChecks", "verdict.isPending()", "false")
              .failsTest(THROTTLE, "shouldAskOnceForACommandThatIsBackPressuredAfterwards"),
          mutant("backlog behind a throttle", "a client that stays behind loses its session")
              .edit("ReadPause", "heldBackSinceNs > MAX_BEHIND_NS", "heldBackSinceNs < 0")
              .failsTest(THROTTLE, "shouldEndTheSessionOnlyOfAClientThatStaysBehind"),
          mutant("abandoned session kept", "a session ends if its throttled client leaves")
              .edit("ConnectionTable", "abandoned.add(connection);", "")
              .failsTest(THROTTLE, "shouldEndTheSessionOnlyOfAClientThatLeavesWhileItIsBehind"),
          mutant("reader admitted during a snapshot", "a busy node sends readers away")
              .edit("SessionAdmission", "diversion.mustDivert(connection)", "false")
              .failsTest(READERS, "shouldSendOnlyReadersAwayAndOnlyDuringALongSnapshot"),
          mutant("returning reader sent away", "a reader without another node may wait")
              .edit("ReaderDiversion", "clock.nanoTime() - sinceNs < SEARCH_NS", "true")
              .failsTest(READERS, "shouldLetAReaderWaitThatFindsNoOtherNode"),
          mutant("unread replies ignored", "a client with a backlog is not read")
              .edit(
                  "IngressAdapter",
                  "!connection.isLive() || connection.replies.isBlocked()",
                  "!connection.isLive()")
              .failsTest(HOSTILE, "shouldStopReadingAndThenEvictAClientThatNeverReads"));

  private ClientMutants() {}
}
