package io.synod.acceptance.faulty;

import java.util.Locale;

/** What becomes of a node or a rehearsal. {@link Guide} returns these names in lower case. */
enum Outcome {
  RIGHT,
  LOAD_FAILS,
  REPLAY_STOPS,
  /** The node was live when its hash differed from those of its peers. */
  DIVERGES;

  static Outcome of(final String label) {
    return valueOf(label.toUpperCase(Locale.ROOT).replace(' ', '_'));
  }

  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
