package io.synod.verification.mutation;

import io.synod.simulator.internal.plan.Fault;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * A change to the production source that deliberately breaks one rule. The simulator must detect
 * it.
 *
 * @param name a short, unique name.
 * @param rule the rule that the mutant breaks.
 * @param edits the changes to the source.
 * @param violation text that the failure must contain, or empty if any failure catches the mutant.
 * @param faults the faults that every run of the search has.
 * @param needsJournals true if only runs with the production journal execute the changed code.
 * @param test the scripted test that must fail instead of a random run, or empty.
 */
record Mutant(
    String name,
    String rule,
    List<Edit> edits,
    String violation,
    Set<Fault> faults,
    boolean needsJournals,
    String test) {
  /**
   * One change to a source file.
   *
   * @param type the simple name of a production class.
   * @param snippet text that occurs exactly once in the source of the class, ignoring white space.
   */
  record Edit(String type, String snippet, String replacement) {}

  static Mutant mutant(final String name, final String rule) {
    return new Mutant(name, rule, List.of(), "", Set.of(), false, "");
  }

  /** Adds a change to the production class with this simple name. */
  Mutant edit(final String type, final String snippet, final String replacement) {
    final List<Edit> all = new ArrayList<>(edits);
    all.add(new Edit(type, snippet, replacement));
    return new Mutant(name, rule, List.copyOf(all), violation, faults, needsJournals, test);
  }

  /** Turns off constants of the core's {@code Invariant}, so that a checker must find the bug. */
  Mutant without(final String... invariants) {
    final String others = "this != " + String.join(" && this != ", invariants);
    return edit("Invariant", "if (!holds)", "if (!holds && " + others + ")");
  }

  /** Requires a particular check to catch this mutant, because other checks may also fail. */
  Mutant caughtBy(final String text) {
    return new Mutant(name, rule, edits, text, faults, needsJournals, test);
  }

  /** Searches only among runs that have these faults, without which the rule hardly matters. */
  Mutant needs(final Fault... more) {
    final Set<Fault> all = EnumSet.copyOf(List.of(more));
    all.addAll(faults);
    return new Mutant(name, rule, edits, violation, all, needsJournals, test);
  }

  /** Searches only among runs with the production journal. */
  Mutant withJournals() {
    return new Mutant(name, rule, edits, violation, faults, true, test);
  }

  /**
   * Names a scripted test that must fail, for a situation that random runs hardly ever reach.
   *
   * @param type the name of the test class, after {@code io.synod.}.
   */
  Mutant failsTest(final String type, final String method) {
    return new Mutant(
        name, rule, edits, violation, faults, needsJournals, "io.synod." + type + "#" + method);
  }
}
