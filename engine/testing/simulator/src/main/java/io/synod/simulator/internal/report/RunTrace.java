package io.synod.simulator.internal.report;

import static java.util.stream.Collectors.joining;

import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.cluster.BatchCommands;
import io.synod.simulator.internal.cluster.Message;
import io.synod.simulator.internal.cluster.SimulatedCluster;
import io.synod.simulator.internal.cluster.SimulatedNetwork;
import io.synod.simulator.internal.cluster.SimulatedNode;
import io.synod.simulator.internal.cluster.Subject;
import io.synod.simulator.internal.cluster.TraceEvent;
import io.synod.simulator.internal.history.Operation;
import io.synod.simulator.internal.run.SimulationRun;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Records the peer and client messages of a run, and draws the events that led to a violation as a
 * sequence diagram. Commands are labelled session/sequence.
 */
public final class RunTrace {
  /** A longer run keeps only this many of its latest events. */
  private static final int MAX_EVENTS = 1 << 20;

  private static final int MAX_LINES = 70;
  private static final int FIRST_LINES = 25;
  private static final int LAST_EVENTS = 40;
  private static final int SHOWN_NAMES = 4;
  private static final double NS_PER_MS = 1e6;
  private static final byte[] NO_VALUE = {};

  /** Queries do not change the state, so they are omitted unless the violation is about them. */
  private static final Pattern ABOUT_READS = Pattern.compile("(?i)quer|read");

  private final SimulationRun run;
  private final Function<byte[], String> formatter;
  private final Deque<TraceEvent> events = new ArrayDeque<>();

  /** Attaches a trace to a run that has not started. */
  public RunTrace(final SimulationRun run) {
    this(run, Operation::show);
  }

  /**
   * Attaches a trace to a run that has not started.
   *
   * @param formatter converts a command, query or reply to text.
   */
  public RunTrace(final SimulationRun run, final Function<byte[], String> formatter) {
    this.run = run;
    this.formatter = formatter;
    final SimulatedCluster cluster = run.cluster();
    cluster
        .network()
        .observer(
            (from, to, message, fate) -> {
              // Clock probes and hellos never stop, and would crowd out the messages that explain a
              // failure.
              if (!(message instanceof Message.ClockProbe)) {
                add(new TraceEvent.Sent(cluster.nowNs(), from, to, message, fate));
              }
            });
    cluster.onNote(text -> add(new TraceEvent.Noted(cluster.nowNs(), text)));
    run.clients().observer(this::add);
  }

  /**
   * Draws the messages about the instances, ballots and commands that a failure names, with the
   * crashes and restarts in between. If the failure names none of them, draws the last messages.
   */
  public SequenceDiagram diagram(final SimulationFailure failure) {
    final List<TraceEvent> picked = Excerpt.of(events, Subject.of(failure.getMessage()));
    return picked.isEmpty()
        ? draw(
            "The last messages before the failure",
            last(ABOUT_READS.matcher(failure.rule()).find()))
        : draw(
            "The messages that led to the failure (commands are labelled session/sequence)",
            shortened(picked));
  }

  /** Draws all recorded events. */
  public SequenceDiagram diagram(final String title) {
    return draw(title, events);
  }

  private void add(final TraceEvent event) {
    if (events.size() == MAX_EVENTS) {
      events.removeFirst();
    }
    events.addLast(event);
  }

  /**
   * Omits the middle of a long excerpt. It keeps more of the end, which is the most informative
   * part.
   */
  private static List<TraceEvent> shortened(final List<TraceEvent> picked) {
    if (picked.size() <= MAX_LINES) {
      return picked;
    }
    final int from = picked.size() - MAX_LINES + FIRST_LINES;
    final List<TraceEvent> kept = new ArrayList<>(picked.subList(0, FIRST_LINES));
    kept.add(
        new TraceEvent.Noted(
            picked.get(from).timeNs(), (from - FIRST_LINES) + " similar lines are omitted"));
    kept.addAll(picked.subList(from, picked.size()));
    return kept;
  }

  private List<TraceEvent> last(final boolean withQueries) {
    final List<TraceEvent> shown =
        events.stream().filter(event -> withQueries || !isOfQuery(event)).toList();
    return shown.subList(Math.max(0, shown.size() - LAST_EVENTS), shown.size());
  }

  private static boolean isOfQuery(final TraceEvent event) {
    return (event instanceof TraceEvent.Asked asked && asked.name().isQuery())
        || (event instanceof TraceEvent.Answered answered && answered.name().isQuery());
  }

  private SequenceDiagram draw(final String title, final Collection<TraceEvent> shown) {
    final SequenceDiagram diagram = new SequenceDiagram(title, participants(shown));
    shown.forEach(event -> draw(diagram, event));
    return diagram;
  }

  /** Returns the diagram's columns: every client and node that sends or receives a message. */
  private List<String> participants(final Collection<TraceEvent> shown) {
    final Set<Integer> clients = new TreeSet<>();
    final Set<Integer> nodes = new HashSet<>();
    for (final TraceEvent event : shown) {
      if (event instanceof TraceEvent.Sent sent) {
        nodes.addAll(List.of(sent.from(), sent.to()));
      } else if (event instanceof TraceEvent.Asked asked) {
        clients.add(asked.client());
        nodes.add(asked.node());
      } else if (event instanceof TraceEvent.Answered answered) {
        clients.add(answered.client());
        nodes.add(answered.node());
      }
    }
    return Stream.concat(
            clients.stream().map(RunTrace::client),
            run.cluster().nodes().stream()
                .map(SimulatedNode::id)
                .filter(nodes::contains)
                .map(RunTrace::node))
        .toList();
  }

  private void draw(final SequenceDiagram diagram, final TraceEvent event) {
    final String time = String.format(Locale.ROOT, "%.3f ms ", event.timeNs() / NS_PER_MS);
    if (event instanceof TraceEvent.Sent sent) {
      diagram.message(
          node(sent.from()), node(sent.to()), time + text(sent.message()), sent.fate().mark());
    } else if (event instanceof TraceEvent.Asked asked) {
      diagram.message(
          client(asked.client()),
          node(asked.node()),
          time + asked.name() + ": " + formatter.apply(asked.command()),
          mark(asked.isLost()));
    } else if (event instanceof TraceEvent.Answered answered) {
      diagram.message(
          node(answered.node()),
          client(answered.client()),
          time
              + answered.name()
              + " -> "
              + formatter.apply(answered.reply())
              + ", I="
              + answered.instance(),
          mark(answered.isLost()));
    } else if (event instanceof TraceEvent.Noted noted) {
      diagram.note(time + noted.text());
    }
  }

  /** Describes a message and the client commands that it carries. */
  private static String text(final Message message) {
    final byte[] value =
        message instanceof Message.Accept accept
            ? accept.value()
            : message instanceof Message.Learn learn ? learn.value() : NO_VALUE;
    final Set<Subject.Command> names = BatchCommands.of(value).keySet();
    return names.isEmpty()
        ? message.toString()
        : message
            + " "
            + names.stream().limit(SHOWN_NAMES).map(Object::toString).collect(joining(", "))
            + (names.size() > SHOWN_NAMES ? " and " + (names.size() - SHOWN_NAMES) + " more" : "");
  }

  private static String mark(final boolean isLost) {
    return (isLost ? SimulatedNetwork.Fate.LOST : SimulatedNetwork.Fate.ARRIVES).mark();
  }

  private static String node(final int id) {
    return "Node " + id;
  }

  private static String client(final int number) {
    return "Client " + number;
  }
}
