package io.synod.verification.mutation;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.lang.reflect.Method;
import java.util.Arrays;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs one test method with the classes of a class loader, which may contain a mutant. */
final class ScriptedTest {
  private ScriptedTest() {}

  /**
   * Returns the first line of the test's failure, or null if it has passed.
   *
   * @param test the class and the method, separated by {@code #}.
   */
  static String violation(final ClassLoader loader, final String test) {
    final String[] names = test.split("#", 2);
    final Class<?> type;
    try {
      type = loader.loadClass(names[0]);
    } catch (final ClassNotFoundException ex) {
      throw new MutationException("there is no test " + test, ex);
    }
    final Method method =
        Arrays.stream(type.getDeclaredMethods())
            .filter(each -> each.getName().equals(names[1]))
            .findFirst()
            .orElseThrow(() -> new MutationException("there is no test " + test));
    final SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request().selectors(selectMethod(type, method)).build(),
            listener);
    return listener.getSummary().getFailures().stream()
        .map(TestExecutionSummary.Failure::getException)
        // A mutant that cannot be linked has not been tested.
        .filter(failure -> !(failure instanceof LinkageError))
        .map(SeedRunner::firstLine)
        .findFirst()
        .orElse(null);
  }
}
