package io.synod.aeron.internal;

import io.aeron.cluster.AppVersionValidator;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.CountedErrorHandler;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersReader;

/**
 * Builds the result of {@code Cluster.context()}. It has Aeron's system properties and its clocks,
 * but none of its files or streams. Aeron's class is final, so the getters of those parts cannot
 * throw. The exception that follows from their null is explained instead.
 */
final class ServiceContext {
  /** The getters that return null, with the simple names of their types. */
  private static final Map<String, String> MISSING =
      new TreeMap<>(
          Map.of(
              "aeron()",
              "Aeron",
              "archiveContext()",
              "AeronArchive$Context",
              "clusterMarkFile()",
              "ClusterMarkFile",
              "delegatingErrorHandler()",
              "DelegatingErrorHandler",
              "dutyCycleTracker()",
              "DutyCycleTracker",
              "errorLog()",
              "DistinctErrorLog",
              "snapshotDurationTracker()",
              "SnapshotDurationTracker"));

  static final String REMEDY = "pass what the service needs to its constructor";

  private ServiceContext() {}

  static ClusteredServiceContainer.Context of(
      final ClusteredService service, final ErrorHandler errors, final ServiceOutput output) {
    final UnsafeBuffer counter =
        new UnsafeBuffer(ByteBuffer.allocate(CountersReader.COUNTER_LENGTH));
    final AtomicCounter errorCount = new AtomicCounter(counter, 0);
    return new ClusteredServiceContainer.Context()
        .clusteredService(service)
        .clusterDir(new MissingDirectory("clusterDir()", output))
        .markFileDir(new MissingDirectory("markFileDir()", output))
        .serviceName(ClusteredServiceContainer.Configuration.SERVICE_NAME_DEFAULT)
        .appVersionValidator(AppVersionValidator.SEMANTIC_VERSIONING_VALIDATOR)
        .idleStrategySupplier(() -> YieldingIdleStrategy.INSTANCE)
        .threadFactory(Executors.defaultThreadFactory())
        .terminationHook(() -> {})
        .epochClock(SystemEpochClock.INSTANCE)
        .nanoClock(SystemNanoClock.INSTANCE)
        .errorHandler(errors)
        .errorCounter(errorCount)
        .countedErrorHandler(new CountedErrorHandler(errors, errorCount));
  }

  /**
   * Returns an error if the JVM's message says that the null has the type of a missing part, and
   * otherwise null.
   */
  static RuntimeException nameMissingPart(final NullPointerException thrown) {
    final String getters =
        MISSING.keySet().stream()
            .filter(
                getter ->
                    String.valueOf(thrown.getMessage())
                        .matches(
                            "Cannot invoke \"[a-z.]+"
                                + Pattern.quote(MISSING.get(getter))
                                + "[.].*"))
            .collect(Collectors.joining(" and "));
    return getters.isEmpty()
        ? null
        : new UnsupportedOperationException(
            "Cluster.context() returns null from " + getters + " on Synod: " + REMEDY, thrown);
  }

  /** The JVM does not tell the origin of a null that the service has passed on. */
  static RuntimeException listMissingParts(final NullPointerException thrown) {
    return new IllegalStateException(
        thrown
            + ". The service uses Cluster.context(), which on Synod returns null from "
            + String.join(", ", MISSING.keySet())
            + ". If that is the cause, "
            + REMEDY,
        thrown);
  }
}
