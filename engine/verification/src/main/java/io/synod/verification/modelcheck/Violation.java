package io.synod.verification.modelcheck;

import io.synod.simulator.internal.report.SequenceDiagram;
import java.util.ArrayList;
import java.util.List;

/** A violated invariant and the counterexample that leads to it. */
public final class Violation {
  /** One input to a node. {@code arrived} is null if the input is not a message. */
  record Step(int node, int input, SentMessage arrived) {}

  private final int nodes;
  private final String rule;
  private final List<Step> path;

  Violation(final int nodes, final String rule, final List<Step> path) {
    this.nodes = nodes;
    this.rule = rule;
    this.path = List.copyOf(path);
  }

  /** Returns a description of the violated invariant. */
  public String rule() {
    return rule;
  }

  /** Returns the number of steps in the counterexample. */
  public int length() {
    return path.size();
  }

  /**
   * Renders the counterexample as a sequence diagram, with the messages in order of arrival and the
   * other inputs as notes.
   */
  public String render(final SequenceDiagram.Format format) {
    final List<String> participants = new ArrayList<>();
    for (int i = 1; i <= nodes; i++) {
      participants.add("node " + i);
    }
    final SequenceDiagram diagram = new SequenceDiagram(rule, participants);
    for (final Step step : path) {
      if (step.arrived() == null) {
        diagram.note("node " + step.node() + " " + Input.text(step.input()));
      } else {
        diagram.message(
            "node " + step.arrived().from(),
            "node " + step.node(),
            step.arrived().message().toString(),
            "");
        if (Input.isStruck(step.input())) {
          diagram.note("node " + step.node() + " " + Input.crashText(step.input()));
        }
      }
    }
    return diagram.render(format);
  }

  @Override
  public String toString() {
    return render(SequenceDiagram.Format.TEXT);
  }
}
