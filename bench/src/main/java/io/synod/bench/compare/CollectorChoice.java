package io.synod.bench.compare;

import io.synod.cli.JvmFlags;
import java.util.List;

/** The garbage collector of every JVM in a comparison. */
enum CollectorChoice {
  /** The collector that {@code synod node} selects. */
  DEFAULT(null),
  ZGC("ZGC"),
  SERIAL("SerialGC"),
  G1("G1GC"),
  SHENANDOAH("ShenandoahGC");

  private final String option;

  CollectorChoice(final String option) {
    this.option = option;
  }

  /** Returns the flags that {@code synod node} has with this collector. */
  List<String> jvmFlags() {
    return option == null ? JvmFlags.ofNode() : JvmFlags.ofNode(option);
  }
}
