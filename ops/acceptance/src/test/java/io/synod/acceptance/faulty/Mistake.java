package io.synod.acceptance.faulty;

/** The catalogue of mistakes that a {@link FaultyLedger} can have. */
public enum Mistake {
  NONE("none"),
  EMPTY_SNAPSHOT("an empty snapshot"),
  RESET_FIELD("a forgotten field that the load resets"),
  IGNORED_FIELD("a field that is in neither method"),
  REORDERED_MAP("a map that loads in another order"),
  ADDING_LOAD("a load that adds to the old state"),
  THROWING_SAVE("a save that throws"),
  THROWING_LOAD("a load that throws"),
  OUTLIVING_STATE("state that outlives the process"),
  CHANGED_CODE("changed code without a new version");

  private final String label;

  Mistake(final String label) {
    this.label = label;
  }

  /** Returns a description for the messages of the tests. */
  String label() {
    return label;
  }

  /** Returns the code with which the cluster is founded. Changed code arrives with a restart. */
  Mistake atFirst() {
    return this == CHANGED_CODE ? NONE : this;
  }
}
