package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/** Breaks the rules of the client core. */
final class ClientCoreMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("replies delivered out of order", "a reply after a missed one is discarded")
              .edit("CommandStream", "return sequence == inFlight.first() &&", "return")
              .failsTest(
                  "client.internal.core.ClientCoreTest",
                  "shouldDeliverRepliesOnlyInTheOrderOfTheCommands"),
          mutant("sent command withdrawn", "only an unsent command can be withdrawn")
              .edit("CommandStream", "|| sequence < firstUnsent", ""),
          mutant("unreceived replies confirmed", "a client confirms only the replies it has")
              .edit("CommandStream", "first, inFlight.first() - 1,", "first, first - 1,"),
          mutant("window of the session ignored", "the leader limits the commands in flight")
              .edit("CommandStream", "inFlight.window(response.window());", ""),
          mutant("query sent as stale", "a query keeps its consistency")
              .edit(
                  "QueryStream",
                  "query.consistency = consistency;",
                  "query.consistency = ReadConsistency.STALE;"),
          mutant("lowest instance not sent", "a client reads its own writes from any node")
              .edit("QueryStream", "query.minInstance = minInstance;", "query.minInstance = 0;")
              .caughtBy("own write"),
          mutant("query result delivered twice", "a query has one result")
              .edit(
                  "QueryStream",
                  "if (inFlight == null || !inFlight.complete(number)) {",
                  "if (inFlight == null || (inFlight.complete(number) && false)) {"),
          mutant("replay starts after applied commands", "a replay starts at resumeFrom")
              .edit("ClientSessionState", "resumeFrom > 0 ? resumeFrom : unapplied", "unapplied"),
          mutant("resumed at a used sequence", "a session resumes after its last applied command")
              .edit(
                  "ClientSessionState",
                  "unapplied = response.appliedThrough() + 1;",
                  "unapplied = Math.max(resumeFrom, response.confirmedThrough() + 1);"),
          mutant("unknown outcome reported as not sent", "a sent command may have been applied")
              .edit("ClientSessionState", "commands.firstUnsent())", "commands.first())"),
          mutant("generation ignored in epochs", "a newer token has higher epochs than an older")
              .edit("SessionToken", "Math.min(generation, MAX_GENERATION)", "0"),
          mutant("fenced client takes the session back", "a replaced client stays replaced")
              .edit("ClientCore", "if (connection.connectionCount() > 0) {", "if (false) {"),
          mutant("push delivered twice", "a pushed message is delivered at most once")
              .edit("PushSequencer", "listener != null && number > through", "listener != null")
              .failsTest(
                  "client.internal.core.PushSequencerTest",
                  "shouldDeliverEachMessageOnceAndReportGapsInOrder"),
          mutant(
                  "lost commands ignored",
                  "a session ends if the cluster has lost answered commands")
              .edit("ClientSessionState", "isCurrent &&", "false &&")
              .failsTest(
                  "client.internal.core.ClientCoreTest",
                  "shouldEndTheSessionIfALaterLeaderLacksAnAnsweredCommand"),
          mutant("answer for another session accepted", "a client keeps the id of its session")
              .edit("LeaderConnection", "listener.isOtherSession(response.sessionId())", "false")
              .failsTest(
                  "client.internal.core.ClientCoreTest",
                  "shouldKeepItsSessionIfADeposedLeaderAnswersLateForAnEarlierOne"),
          mutant("missed pushes not reported", "a gap in the pushed messages is reported")
              .edit("PushSequencer", "listener.onMissed(missed);", ""));

  private ClientCoreMutants() {}
}
