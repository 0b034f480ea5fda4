package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/** Breaks the rules of batches, cluster time and replies. */
final class SessionMutants {

  static final List<Mutant> ALL =
      List.of(
          mutant("cluster time goes back", "cluster time never goes back")
              .edit(
                  "CommandApplier",
                  "clusterTimeNs = Math.max(clusterTimeNs, batchTimeNs);",
                  "clusterTimeNs = batchTimeNs;"),
          mutant("wall clock read while applying", "the same log gives the same state")
              .edit(
                  "StateMachineInvoker",
                  "  public long clusterTimeNs() {\n    return clusterTimeNs;",
                  "  public long clusterTimeNs() {\n    return System.nanoTime();"),
          mutant("entries of a batch reversed", "a session's commands are applied in order")
              .edit(
                  "BatchReader",
                  "at = readEntry(clusterTimeNs, i, buffer, at, end, handler);",
                  """
                      int from = offset + BatchBuilder.HEADER_LENGTH;
                      for (int j = 0; j < entryCount - 1 - i; j++) {
                        from = readEntry(clusterTimeNs, j, buffer, from, end,
                            (a, b, c, d, e, f, g) -> {});
                      }
                      from = readEntry(clusterTimeNs, entryCount - 1 - i, buffer, from, end,
                          handler);
                      at = Math.max(at, from);
                      """),
          mutant("last entry of a batch left out", "every acknowledged command is applied")
              .edit("BatchReader", "i < entryCount;", "i < Math.max(1, entryCount - 1);")
              .edit("BatchReader", "require(at == end,", "require(at <= end,"),
          mutant("entry applied twice", "every command is applied once")
              .edit(
                  "CommandApplier",
                  "invoker.onCommand(session, sequence, buffer, offset, length);",
                  "invoker.onCommand(session, sequence, buffer, offset, length);"
                      + " invoker.onCommand(session, sequence, buffer, offset, length);"),
          mutant("reply names the next command", "a reply answers its own command")
              .edit(
                  "StateMachineInvoker",
                  "replies.onReply(sender.id(), sequence, instance, buffer, offset, length);",
                  "replies.onReply(sender.id(), sequence + 1, instance, buffer, offset, length);"),
          mutant("reply names another instance", "a reply names the instance that decided it")
              .edit(
                  "StateMachineInvoker",
                  "replies.onReply(sender.id(), sequence, instance, buffer, offset, length);",
                  "replies.onReply(sender.id(), sequence, instance + 1, buffer, offset,"
                      + " length);"),
          mutant("sessions mixed up", "a reply answers its own session")
              .edit(
                  "BatchReader",
                  "handler.onCommand(\n          instance, clusterTimeNs, sessionId,",
                  "handler.onCommand(\n          instance, clusterTimeNs, sessionId ^ (instance & 1),"),
          mutant("next command counted from nothing", "a reply answers its own command")
              .edit("BatchReader", "sequence++;", "sequence = 1;"),
          mutant("next command of another session", "a reply answers its own session")
              .edit(
                  "BatchBuilder",
                  "        && sessionId == lastSessionId\n        && epoch == lastEpoch\n",
                  ""),
          mutant("gap in a session's sequence closed", "a reply answers its own command")
              .failsTest(
                  "server.internal.statemachine.BatchTest",
                  "shouldNameTheSessionAgainAfterAGapInItsSequence")
              .edit(
                  "BatchBuilder",
                  "&& sequence == lastSequence + 1;",
                  "&& sequence > lastSequence;"),
          mutant("retry applied again", "every command is applied once")
              .edit("CommandApplier", "if (sequence < expected) {", "if (sequence < 0) {"),
          mutant("applied after a gap", "a session's commands are applied in order")
              .edit("CommandApplier", "} else if (sequence > expected) {", "} else if (false) {"),
          mutant("retry answered as of another instance", "a retry gets the first reply")
              .edit("CommandApplier", "reply.instance();", "reply.instance() + 1;"),
          mutant("retry left without an answer", "a retry gets the first reply")
              .edit("CommandApplier", "if (session.replies().holds(sequence)) {", "if (false) {"),
          mutant("reply forgotten before it is confirmed", "a retry gets the first reply")
              .edit(
                  "CommandApplier",
                  "confirm(sequence - session.window())",
                  "confirm(sequence - 1)"),
          mutant("backlog overtaken", "a slow client gets its messages in order")
              .edit("ReplyChannel", "return backlog.isDrained() && queue", "return queue")
              .failsTest(
                  "server.internal.clients.frontend.HostileConnectionTest",
                  "shouldNotLetAShortReplyOvertakeTheBacklog"),
          mutant("reply cache without a limit", "cached replies fit the limit in the log")
              .edit("ReplyCache", "bytes > limit ? evict() : 0", "0"),
          mutant(
                  "reply cache limit left out of the snapshot",
                  "cached replies fit the limit in the log")
              .edit("SessionTable", "replyCache.limit(limit);", ""),
          mutant("ended session keeps its replies", "cached replies fit the limit in the log")
              .edit("SessionTable", "replyCache.close(session.replies());", ""),
          mutant("evicted command applied again", "every command is applied once")
              .edit(
                  "CommandApplier",
                  "if (sequence < expected) {",
                  "if (sequence < expected && (sequence <= session.confirmedThrough()"
                      + " || sequence > session.evictedThrough())) {"),
          mutant("eviction not reported", "a retry of an evicted reply gets an error")
              .edit("CommandApplier", "replies.onReplyEvicted(sessionId, sequence);", ""),
          mutant(
                  "client opened twice has two sessions",
                  "a client that asks again gets its session")
              .edit(
                  "CommandApplier",
                  "ClientSession session = sessions.findByClient(clientId, nonce);",
                  "ClientSession session = null;"),
          mutant("more sessions than the limit", "no session is opened beyond the limit")
              .edit("CommandApplier", "sessions.size() >= limit", "sessions.size() < 0"),
          mutant("ended session stays open", "nothing of an ended session is applied")
              .edit("StateMachineInvoker", "sessions.remove(session);\n", ""),
          mutant(
                  "expiry not checked when applied",
                  "a session ends only by its silence in log time")
              .edit(
                  "CommandApplier", "} else if (session.hasTimedOut(clusterTimeNs)) {", "} else {"),
          mutant("expiry by a local clock", "a session ends only by its silence in log time")
              .edit(
                  "ClientSession",
                  "return clusterTimeNs - lastActiveNs >= timeoutNs;",
                  "return System.nanoTime() % 2 == 0;"),
          mutant("keep-alive not counted", "a session whose client is heard does not end")
              .edit(
                  "CommandApplier",
                  "        session.onActive(clusterTimeNs);\n        session.onEpoch(epoch);",
                  "        session.onEpoch(epoch);"),
          mutant("former connection's commands count", "a sequence number identifies one command")
              .needs(Fault.PARTITIONED_LEADER)
              .edit(
                  "CommandApplier",
                  "isFenced = session != null && epoch < session.epoch();",
                  "isFenced = false;"));

  private SessionMutants() {}
}
