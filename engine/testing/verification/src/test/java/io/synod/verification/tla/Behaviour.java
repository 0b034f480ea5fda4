package io.synod.verification.tla;

import io.synod.verification.mutation.MutatedClasses;
import java.lang.reflect.Method;
import java.util.List;

/**
 * A recorded run in the form that TLC reads.
 *
 * @param module the text of a TLA+ module.
 * @param configuration the text of a TLC configuration file.
 */
record Behaviour(String module, String configuration) {
  static Behaviour of(final List<Turn> turns) {
    final BehaviourModule module = new BehaviourModule(turns);
    return new Behaviour(module.text(), module.configuration());
  }

  /**
   * Records a {@link RecordedRun} on a replica with the given mutant applied. The run is serialized
   * inside the mutant's class loader, so that only strings cross the boundary.
   */
  static Behaviour ofMutant(final String mutant, final String run)
      throws ReflectiveOperationException {
    final Class<?> here =
        Class.forName(Behaviour.class.getName(), true, MutatedClasses.with(mutant));
    final Method write = here.getDeclaredMethod("write", String.class);
    write.setAccessible(true);
    final String[] texts = (String[]) write.invoke(null, run);
    return new Behaviour(texts[0], texts[1]);
  }

  /** Runs in the mutant's class loader, and returns the module and the configuration of a run. */
  static String[] write(final String run) {
    final List<Turn> turns =
        switch (run) {
          case "takeover" -> RecordedRun.takeover();
          case "steady" -> RecordedRun.steady();
          case "adopted change" -> RecordedRun.adoptedChange();
          case "void change" -> RecordedRun.voidChange();
          default -> throw new IllegalArgumentException("no such run: " + run);
        };
    final Behaviour written = of(turns);
    return new String[] {written.module, written.configuration};
  }
}
