package io.synod.cli.feed;

import io.synod.api.ApplicationFormatter;
import io.synod.cli.AdminClient;
import io.synod.cli.AdminOptions;
import io.synod.cli.ApplicationLoader;
import io.synod.cli.ApplicationOptions;
import io.synod.cli.Arguments;
import io.synod.cli.ClusterOptions;
import io.synod.cli.IdentityOption;
import io.synod.cli.LineBuffer;
import io.synod.cli.SettingsSources;
import io.synod.cli.Termination;
import io.synod.cli.UserException;
import io.synod.cli.message.MessagePrinter;
import io.synod.cli.message.SchemaOptions;
import io.synod.cli.status.NodeStatus;
import io.synod.client.ClientContext;
import io.synod.client.FeedListener;
import io.synod.client.FeedPosition;
import io.synod.client.FeedSubscriber;
import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.config.NodeSettings;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code synod feed}: subscribes to a cluster's event feed and prints the events. */
@Command(
    name = "feed",
    description = {
      "Prints a cluster's events, one per line, in order and exactly once, even if"
          + " nodes fail. Events are printed by the application's formatter or SBE schema, or else in hex.",
      "A client must be among the nodes' feed.readers. Ctrl-C prints a summary and exits."
    })
public final class FeedCommand implements Callable<Integer> {
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

  @Spec private CommandSpec spec;

  @Mixin private ClusterOptions.Positional cluster;
  @Mixin private AdminOptions admin;

  @Mixin private ApplicationOptions applications;

  @Mixin private SchemaOptions schemas;

  @Option(
      names = "--cluster",
      paramLabel = "ID",
      description = "The cluster's id (default: that of CONFIG or --identity, or else 1).")
  private Long clusterId;

  @Option(
      names = "--from",
      paramLabel = "N",
      description = "The number of the first event, from 1 (default: only new events).")
  private Long from;

  @Option(
      names = "--history",
      paramLabel = "ID",
      description =
          "The history of the events before --from, as an earlier run has printed it. The command"
              + " fails if the cluster has lost any of them (default: the current history).")
  private Long historyId;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "The maximum number of events (default: all).")
  private long limit = Long.MAX_VALUE;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    Arguments.checkPositive(spec, "--limit", limit);
    Arguments.checkPositive(spec, "--from", from);
    Arguments.checkPositive(spec, "--history", historyId);
    Arguments.check(spec, historyId == null || from != null, "--history needs --from");
    final ClientContext context = cluster.client(clusterId, admin.identity());
    try (ApplicationLoader loader = applications.open()) {
      return Termination.guard(() -> follow(context, loader));
    }
  }

  /** Returns the application that the nodes or else the settings name, or an empty string. */
  private String applicationName() {
    try {
      final AdminClient client = admin.client(cluster.config());
      for (final Endpoint node : cluster.adminEndpoints()) {
        final String name = NodeStatus.of(client, node).settings().get("application.name");
        if (name != null) {
          return name;
        }
      }
    } catch (final InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (final UserException ignored) {
      // The admin API is disabled, or it is not open to a client's certificate.
    }
    final Path config =
        cluster.config() == null ? IdentityOption.settingsOf(spec) : cluster.config();
    return SettingsSources.read(config).parse(NodeSettings.APPLICATION_NAME);
  }

  private int follow(final ClientContext context, final ApplicationLoader loader)
      throws InterruptedException {
    final LineBuffer out = new LineBuffer(spec.commandLine().getOut());
    final PrintWriter err = spec.commandLine().getErr();
    final Printer printer = new Printer(out, err, loader);
    final long startNs = System.nanoTime();
    boolean isWaitReported = false;
    boolean isStarted = from != null;
    final FeedPosition start =
        new FeedPosition(
            historyId == null ? 0 : historyId, from == null ? FeedSubscriber.NOW : from);
    final FeedSubscriber feed = FeedSubscriber.connect(context, start, printer);
    try (feed;
        out) {
      while (printer.printed < limit && !Thread.interrupted()) {
        if (!isStarted && feed.nextEventNumber() > 0) {
          isStarted = true;
          err.println("starting at event " + feed.nextEventNumber());
        }
        if (feed.poll() > 0) {
          // The disk is full, or the reader has closed the pipe, as head does.
          if (!printer.flush()) {
            break;
          }
        } else if (!isWaitReported
            && ((from != null && printer.printed == 0) || !feed.connectionProblem().isEmpty())
            && System.nanoTime() - startNs > TIMEOUT_NS) {
          isWaitReported = true;
          err.println(
              feed.connectionProblem().isEmpty()
                  ? "waiting: event "
                      + feed.nextEventNumber()
                      + " has not arrived; it may not be published yet"
                  : "waiting: " + feed.connectionProblem());
        } else {
          TimeUnit.MICROSECONDS.sleep(100);
        }
      }
    } catch (final InterruptedException e) {
      // Ctrl-C: the summary follows.
    } catch (final IllegalStateException e) {
      throw new UserException(e.getMessage(), e);
    }
    if (printer.unwritten > 0) {
      err.println("to continue: --history " + feed.historyId() + " --from " + printer.unwritten);
    }
    err.printf(
        "%d %s in %.1f s%s%n",
        printer.printed,
        printer.printed == 1 ? "event" : "events",
        (System.nanoTime() - startNs) / 1e9,
        printer.printed == 0
            ? ""
            : ", number " + printer.first + " to " + printer.last + ", lost " + printer.lost);
    return 0;
  }

  private final class Printer implements FeedListener {
    private final ApplicationLoader loader;
    private final Function<ApplicationFormatter, MessagePrinter> printers;
    private final LineBuffer out;
    private final PrintWriter err;
    private EventText text;
    private long printed;
    private long first;
    private long last;
    private long lost;

    /** The first event that is not known to be written, or 0 before any has arrived. */
    private long unwritten;

    private Printer(final LineBuffer out, final PrintWriter err, final ApplicationLoader loader) {
      this.loader = loader;
      this.out = out;
      this.err = err;
      printers = schemas.open(loader);
    }

    @Override
    public void onEvent(
        final long number,
        final long clusterTimeNs,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      if (text == null) {
        // The nodes may have been down when the command started.
        final ApplicationFormatter formatter =
            loader.formatterFor(applicationName(), "the cluster");
        text = new EventText(printers.apply(formatter), json);
      }
      if (printed < limit) {
        text.append(out.text(), number, clusterTimeNs, buffer, offset, length);
        out.flushIfFull();
        if (printed == 0) {
          first = number;
          unwritten = number;
        }
        last = number;
        printed++;
      }
    }

    /** Returns false if a write has failed. */
    private boolean flush() {
      if (!out.flush()) {
        return false;
      }
      if (printed > 0) {
        unwritten = last + 1;
      }
      return true;
    }

    @Override
    public void onLost(final long from, final long through) {
      lost += through - from + 1;
      err.println("events " + from + " to " + through + " are no longer retained by any node");
    }
  }
}
