package io.synod.verification.mutation;

import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import net.bytebuddy.agent.ByteBuddyAgent;

/**
 * A copy of the project's classes into which one mutant after another is swapped. The other classes
 * keep their compiled code, which makes a search several times faster than with a new copy.
 */
final class WarmClasses {
  private static final Instrumentation JVM = ByteBuddyAgent.install();

  private final MutantLoader loader = new MutantLoader(Map.of());

  ClassLoader unchanged() {
    return loader;
  }

  /** Calls a function with a class loader that contains a mutant. */
  <T> T with(final Mutant mutant, final Function<ClassLoader, T> function) {
    final Map<String, byte[]> mutated = MutantCompiler.compile(mutant);
    if (changesStaticState(mutant) || !swap(mutated)) {
      return function.apply(new MutantLoader(mutated));
    }
    try {
      return function.apply(loader);
    } finally {
      undo(mutant, mutated.keySet());
    }
  }

  private void undo(final Mutant mutant, final Set<String> classes) {
    final Map<String, byte[]> original = new HashMap<>();
    classes.forEach(name -> original.put(name, loader.original(name)));
    if (!swap(original)) {
      throw new MutationException("cannot undo the mutant " + mutant.name());
    }
  }

  /** Static initialisers do not run again. They include the tables of a switch over an enum. */
  private static boolean changesStaticState(final Mutant mutant) {
    return mutant.edits().stream()
        .map(edit -> edit.snippet() + edit.replacement())
        .anyMatch(text -> text.contains("static ") || text.contains("case "));
  }

  /** Returns false if the JVM refuses, as it does if a field or a method is added or removed. */
  private boolean swap(final Map<String, byte[]> classes) {
    try {
      final List<ClassDefinition> definitions = new ArrayList<>();
      for (final Map.Entry<String, byte[]> type : classes.entrySet()) {
        definitions.add(
            new ClassDefinition(Class.forName(type.getKey(), true, loader), type.getValue()));
      }
      JVM.redefineClasses(definitions.toArray(ClassDefinition[]::new));
      return true;
    } catch (final UnsupportedOperationException
        | ClassNotFoundException
        | UnmodifiableClassException ex) {

      return false;
    }
  }
}
