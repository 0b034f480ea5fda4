package io.synod.cli.journal;

import io.synod.api.Application;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.ApplicationOptions;
import io.synod.cli.Json;
import io.synod.cli.LineBuffer;
import io.synod.cli.message.MessagePrinter;
import io.synod.cli.message.SchemaOptions;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code synod journal print}: prints what the state machine received and sent in a period. */
@Command(
    name = "print",
    description = {
      "Prints the commands, timers and sessions of a period, each with its reply or failure, events and pushes.",
      "It replays the log with the application, so a command that was resent appears once. By default, the period is all that the source holds."
    },
    exitCodeList = {
      "0:the whole period was printed",
      "1:the source does not hold the whole period, or the replay contradicts a recorded hash; the reason is printed",
      "2:invalid arguments"
    })
final class PrintCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Mixin private PeriodOptions period;

  @Mixin private ApplicationOptions applications;

  @Mixin private SchemaOptions schemas;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Override
  public Integer call() {
    try (ClusterHistory history = period.open();
        ApplicationLoader loader = applications.open();
        LineBuffer out = new LineBuffer(spec.commandLine().getOut())) {
      final Application application = period.application(loader, history);
      final MessagePrinter printer = schemas.open(loader).apply(application.formatter());
      final ReplayStart start = period.start(history, true);
      final Transcript transcript = new Transcript(history, start, application);
      start.play(
          history,
          period.to(),
          (instance, buffer, offset, length) -> {
            for (final Transcript.Step step : transcript.apply(instance, buffer, offset, length)) {
              if (!period.isBefore(step.instance, step.timeNs)) {
                append(out.text(), step, printer);
              }
            }
            return out.flushIfFull();
          });
      if (out.flush()) {
        transcript.replay().compareWithLaterRecords(period.to());
      }
    }
    return 0;
  }

  private void append(
      final StringBuilder lines, final Transcript.Step step, final MessagePrinter printer) {
    if (json) {
      Json.appendLine(lines, fields(step, printer));
    } else {
      step.appendHeading(lines, printer);
      step.appendOutcome(lines, "  ", printer);
    }
  }

  private static Map<String, Object> fields(
      final Transcript.Step step, final MessagePrinter printer) {
    final Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("instance", step.instance);
    fields.put("clusterTimeNs", step.timeNs);
    fields.putAll(step.input.fields(printer));
    fields.put("outputs", step.outputs.stream().map(each -> each.fields(printer)).toList());
    if (step.failure != null) {
      fields.put("failure", step.failure);
    }
    return fields;
  }
}
