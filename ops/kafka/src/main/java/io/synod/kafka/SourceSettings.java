package io.synod.kafka;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import io.synod.client.ClientContext;
import io.synod.client.FeedSubscriber;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.errors.ConnectException;

/** The settings of the connector. */
public final class SourceSettings {
  private static final String NODES = "synod.nodes";
  static final String CLUSTER_ID = "synod.cluster.id";
  private static final String IDENTITY = "synod.identity";
  private static final String TOPIC = "topic";

  private final Map<String, Object> values;

  SourceSettings(final Map<String, String> settings) {
    values = definition().parse(settings);
  }

  /** Returns the names, types and documentation of the settings. */
  public static ConfigDef definition() {
    return new ConfigDef()
        .define(
            NODES,
            ConfigDef.Type.STRING,
            NO_DEFAULT_VALUE,
            new ConfigDef.NonEmptyString(),
            Importance.HIGH,
            "The nodes' addresses as host:port, separated by commas, or that of a load balancer.")
        .define(
            CLUSTER_ID,
            ConfigDef.Type.LONG,
            NO_DEFAULT_VALUE,
            ConfigDef.Range.atLeast(0),
            Importance.HIGH,
            "The nodes' cluster.id. The task refuses the nodes and the offset of another cluster.")
        .define(
            IDENTITY,
            ConfigDef.Type.STRING,
            "",
            Importance.HIGH,
            "For a cluster with TLS, a directory on every worker with a client's tls.crt, tls.key"
                + " and ca.crt.")
        .define(
            TOPIC,
            ConfigDef.Type.STRING,
            NO_DEFAULT_VALUE,
            new ConfigDef.NonEmptyString(),
            Importance.HIGH,
            "The topic whose partition 0 receives the events.");
  }

  /** Checks the settings, this worker's JVM and the certificate. It contacts no node. */
  public static Config validate(final Map<String, String> settings) {
    final Map<String, ConfigValue> results = definition().validateAll(settings);
    if (results.values().stream().allMatch(result -> result.errorMessages().isEmpty())) {
      final SourceSettings parsed = new SourceSettings(settings);
      if (isAccepted(parsed::contextWithoutTls, results.get(NODES))) {
        isAccepted(parsed::context, results.get(IDENTITY));
      }
    }
    return new Config(List.copyOf(results.values()));
  }

  long clusterId() {
    return (Long) values.get(CLUSTER_ID);
  }

  String topic() {
    return (String) values.get(TOPIC);
  }

  ClientContext context() {
    final String identity = (String) values.get(IDENTITY);
    return identity.isEmpty() ? contextWithoutTls() : contextWithoutTls().tls(Path.of(identity));
  }

  private ClientContext contextWithoutTls() {
    return newContext().clusterId(clusterId()).ingressEndpoints((String) values.get(NODES));
  }

  private static ClientContext newContext() {
    try {
      return new ClientContext();
    } catch (final IllegalStateException missingFlag) {
      throw new ConnectException(
          "set KAFKA_OPTS=--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED for every worker"
              + " and restart it, because Synod's client needs this JVM flag",
          missingFlag);
    }
  }

  /** A subscriber checks its settings when it is created, and connects only when it is polled. */
  private static boolean isAccepted(
      final Supplier<ClientContext> context, final ConfigValue result) {
    try {
      FeedSubscriber.connect(context.get(), 1, (number, timeNs, buffer, offset, length) -> {})
          .close();
      return true;
    } catch (final IllegalArgumentException | ConnectException e) {
      result.addErrorMessage(e.getMessage());
      return false;
    }
  }
}
