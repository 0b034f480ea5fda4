package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import io.synod.simulator.internal.plan.Fault;
import java.util.List;

/** Breaks the rules of authentication and authorisation. */
final class PrincipalMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("session taken over by another", "only its principal resumes a session")
              .edit(
                  "SessionAdmission",
                  "if (session.principal().equals(connection.principal)) { return",
                  "if (true) { return"),
          mutant("name of another accepted", "a stated name must match the certificate")
              .edit("ClientName", "&& !stated.equals(certified)", "&& false")
              .caughtBy("false name"),
          mutant("invalid name accepted", "a client cannot state the name of a member")
              .edit("ClientName", "!PATTERN.matcher(stated).matches()", "false")
              .caughtBy("false name"),
          mutant("stated name overrides the certificate", "the certificate names the principal")
              .edit("IngressAdapter", "certified == null ? stated : certified", "stated"),
          mutant("principal not in the log", "the log records a session's principal")
              .edit("SessionAdmission", "request, connection.principal", "request, \"\""),
          mutant("principal lost in a snapshot", "principals are a part of every snapshot")
              .edit("SessionTable", ".principalLength(principal.length);", ".principalLength(0);")
              .edit("SessionTable", "if (principal.length > 0) {", "if (false) {"),
          mutant("authorisation skipped on retry", "every attempt at a command is authorised")
              .edit(
                  "RequestChecks",
                  "authorise(checks,",
                  "run.sequence() > 1 ? null : authorise(checks,"),
          mutant("principal without a session limit", "one principal cannot use up the sessions")
              .edit(
                  "SessionAdmission",
                  "clients.size() >= settings.sessionLimitPerPrincipal()",
                  "clients.size() > settings.sessionLimitPerPrincipal()")
              .needs(Fault.GREEDY_CLIENT)
              .caughtBy("more sessions than its limit"),
          mutant("query not authorised", "a query is authorised before it runs")
              .edit(
                  "RequestChecks",
                  "authoriser == null ? null",
                  "authoriser == null || operation == Operation.QUERY ? null"),
          mutant("rejected command applied", "a rejected command is not applied")
              .edit(
                  "CommandApplier",
                  "session.replies().add(instance, Outcome.REJECTED, buffer, offset, length);",
                  "invoker.onCommand(session, sequence, buffer, offset, length);"),
          mutant("rejection forgotten in a snapshot", "a rejected command stays rejected")
              .edit(
                  "SessionTable",
                  "decoder.outcome()",
                  "decoder.outcome() == Outcome.FAILED ? Outcome.FAILED : Outcome.APPLIED"));

  private PrincipalMutants() {}
}
