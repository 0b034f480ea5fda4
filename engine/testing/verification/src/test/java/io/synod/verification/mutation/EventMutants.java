package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/** Breaks the rules of timers, session events, pushed messages and published events. */
final class EventMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("timers lost in a snapshot", "timers are a part of every snapshot")
              .edit("SystemState", "    timers.save(output);\n", "")
              .edit("SystemState", "    timers.load(input);\n", ""),
          mutant("timer loaded with another deadline", "a timer is the same after a snapshot")
              .edit(
                  "Timers",
                  "schedule(decoder.timerId(), decoder.deadlineNs(), decoder.intervalNs());",
                  "schedule(decoder.timerId(), decoder.deadlineNs() + 1, decoder.intervalNs());"),
          mutant("timer limit of the node", "the limit on timers is replicated")
              .edit("TimerLimit", "isReplicated ? timers.limit() :", "false ? 0 :"),
          mutant("timer limit lost in a snapshot", "the limit on timers is in every snapshot")
              .edit("Timers", "      writeCount(output, ~limit);\n", ""),
          mutant("timer fired by a local clock", "a timer fires by cluster time")
              .edit(
                  "StateMachineInvoker",
                  "while (timers.nextDeadlineNs() <= clusterTimeNs) {",
                  "while (timers.nextDeadlineNs() <= clusterTimeNs + System.nanoTime() % 5_000_000) {"),
          mutant("timer fires twice", "a timer that does not repeat fires once")
              .edit(
                  "Timers",
                  "    if (intervalNs == 0) {\n      remove(slot);",
                  "    if (intervalNs == 0) {\n      schedule(id, nowNs + 50_000_000, 0);"),
          mutant("cancelled timer fires", "a cancelled timer does not fire")
              .edit("StateMachineInvoker", "    timers.cancel(timerId);\n", ""),
          mutant("timers of one deadline in any order", "timers fire in one order on all nodes")
              .edit("Timers", "&& ids[one] < ids[two]", "&& one < two"),
          mutant("repeating timer drifts", "a repeating timer keeps to its intervals")
              .edit(
                  "Timers", "deadlinesNs[slot] + (passed + 1) * intervalNs", "nowNs + intervalNs"),
          mutant("timer fires late", "a timer fires at the first value that is late enough")
              .edit(
                  "StateMachineInvoker",
                  "while (timers.nextDeadlineNs() <= clusterTimeNs) {",
                  "while (timers.nextDeadlineNs() <= clusterTimeNs - 20_000_000) {"),
          mutant("session end not reported", "the state machine is told of every session's end")
              .edit(
                  "StateMachineInvoker",
                  "failure = code.onSessionClosed(this, session, reason);",
                  ""),
          mutant("closed session outlives the command", "no command of a closed session is applied")
              .edit(
                  "StateMachineInvoker", "sender = null; endClosingSessions();", "sender = null;"),
          mutant("closed session ends twice", "a session that is closed twice ends once")
              .edit(
                  "StateMachineInvoker",
                  "if (sessions.find(session.id()) != null) {",
                  "if (true) {"),
          mutant("expiry reported as a close", "the state machine is told why a session ended")
              .edit("CommandApplier", "SessionCloseReason.EXPIRED", "SessionCloseReason.CLOSED"),
          mutant("session open reported twice", "the state machine is told of a session once")
              .edit(
                  "CommandApplier",
                  "      if (isNew) {\n        invoker",
                  "      if (true) {\n        invoker"),
          mutant("snapshot without the push numbers", "push numbers are never reused")
              .edit("SessionTable", ".pushOffset(session.pushOffset())", ".pushOffset(0)"),
          mutant("pushes to all sessions not counted", "push numbers are never reused")
              .edit("StateMachineInvoker", "      sessions.onPushToAll();\n", ""),
          mutant("new session counts older pushes", "a session's pushes are numbered from 1")
              .edit("SessionTable", "session.pushOffset(-pushes);", ""),
          mutant("snapshot without the event number", "event numbers are never reused")
              .edit("SystemState", ".published(published)", ".published(0)"),
          mutant("event number not advanced", "event numbers are never reused")
              .edit("SystemState", "return ++published;", "return published + 1;"));

  private EventMutants() {}
}
