package io.synod.cli.members;

import io.synod.cli.AdminOptions;
import io.synod.cli.Arguments;
import io.synod.cli.ClusterOptions;
import io.synod.cli.DurationConverter;
import io.synod.cli.Json;
import io.synod.cli.status.ClusterFinder;
import io.synod.cli.status.ClusterView;
import io.synod.server.common.Membership;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.Edit;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The base of the commands that change the configuration. A subclass supplies the edits. */
@Command(
    exitCodeList = {
      "0:the change is in effect",
      "1:the change was rejected; the reason is printed",
      "2:invalid arguments",
      "3:the outcome is unknown; repeat the command"
    })
abstract class ChangeCommand implements Callable<Integer> {
  private static final int UNKNOWN = 3;

  @Spec CommandSpec spec;
  @Mixin private ClusterOptions cluster;
  @Mixin private AdminOptions admin;

  @Option(
      names = "--expect",
      paramLabel = "NUMBER",
      description = "Reject the change unless the cluster is still in this configuration.")
  private Integer expectedNumber;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "How long to keep trying, such as 30s (default: 12h for promote and replace, otherwise"
              + " 1m).")
  private Duration timeout;

  @Option(names = "--json", description = "Print the resulting configuration as JSON.")
  private boolean json;

  abstract List<Edit> edits();

  /** Returns true if the command waits until the members are ready, instead of failing. */
  boolean waitsForMembers() {
    return false;
  }

  long requestId() {
    return new SecureRandom().nextLong(1, Long.MAX_VALUE);
  }

  /** Throws a {@code UserException} if the result is not what this command asked for. */
  void verify(final Membership result) {}

  /** Tells the operator what to do after the change, if anything. */
  void printNextStep(final ClusterView result, final PrintWriter out) {}

  @Override
  public Integer call() throws InterruptedException {
    Arguments.checkPositive(spec, "--expect", expectedNumber);
    final ChangeRequest request =
        new ChangeRequest(requestId(), expectedNumber == null ? 0 : expectedNumber, 0, edits());
    final Duration usual = waitsForMembers() ? Duration.ofHours(12) : Duration.ofMinutes(1);
    final PrintWriter out = spec.commandLine().getOut();
    final PrintWriter err = spec.commandLine().getErr();
    try (ChangeRun run =
        new ChangeRun(ClusterFinder.of(cluster, admin), waitsForMembers(), json ? err : out, err)) {
      final ClusterView result = run.apply(request, timeout == null ? usual : timeout);
      if (result == null) {
        return UNKNOWN;
      }
      verify(result.membership());
      if (json) {
        out.print(Json.text(result.json()));
      } else {
        printNextStep(result, out);
      }
      return 0;
    }
  }
}
