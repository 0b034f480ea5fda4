package io.synod.testkit;

import io.synod.api.StateMachine;
import io.synod.server.NodeContext;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit Jupiter extension that starts a new {@link LocalCluster} before each test and closes it
 * afterwards, even if the test fails. Test methods and their {@code BeforeEach} and {@code
 * AfterEach} methods receive the cluster as a parameter.
 *
 * <pre>
 * &#64;RegisterExtension
 * static final LocalClusterExtension CLUSTER = new LocalClusterExtension(3, Ledger::new);
 *
 * &#64;Test
 * void survivesTheLossOfItsLeader(LocalCluster cluster) {
 *   cluster.stop(cluster.awaitLeader());
 * }
 * </pre>
 *
 * <p>Each test has its own cluster, so tests may run in parallel. The test kit does not bring JUnit
 * with it; only this class needs {@code junit-jupiter-api} on the class path.
 */
public final class LocalClusterExtension
    implements BeforeEachCallback, AfterEachCallback, ParameterResolver {
  private final Supplier<LocalCluster> clusters;

  /** Creates an extension that calls {@link LocalCluster#start(int, Supplier)} for each test. */
  public LocalClusterExtension(final int size, final Supplier<? extends StateMachine> machines) {
    this(size, machines, context -> {});
  }

  /**
   * Creates an extension that calls {@link LocalCluster#start(int, Supplier, Consumer)} for each
   * test.
   */
  public LocalClusterExtension(
      final int size,
      final Supplier<? extends StateMachine> machines,
      final Consumer<NodeContext> settings) {
    this(() -> LocalCluster.start(size, machines, settings));
  }

  /**
   * Creates an extension that gets each test's cluster from a supplier, such as a call of {@link
   * LocalCluster#startWithTls}.
   */
  public LocalClusterExtension(final Supplier<LocalCluster> clusters) {
    this.clusters = clusters;
  }

  @Override
  public void beforeEach(final ExtensionContext context) {
    store(context).put(this, clusters.get());
  }

  @Override
  public void afterEach(final ExtensionContext context) {
    CloseHelper.close(store(context).remove(this, LocalCluster.class));
  }

  @Override
  public boolean supportsParameter(
      final ParameterContext parameter, final ExtensionContext context) {
    return parameter.getParameter().getType() == LocalCluster.class;
  }

  @Override
  public Object resolveParameter(final ParameterContext parameter, final ExtensionContext context) {
    final LocalCluster cluster = store(context).get(this, LocalCluster.class);
    if (cluster == null) {
      throw new ParameterResolutionException(
          "a LocalCluster exists only during a test; declare the parameter on a test method or on"
              + " a BeforeEach or AfterEach method");
    }
    return cluster;
  }

  private static ExtensionContext.Store store(final ExtensionContext context) {
    return context.getStore(ExtensionContext.Namespace.create(LocalClusterExtension.class));
  }
}
