package io.synod.kafka.worker;

import java.util.Map;
import java.util.ServiceLoader;
import org.apache.kafka.connect.source.SourceConnector;

/**
 * Prints the version of the connector that ServiceLoader finds, and its validation. A package takes
 * its version from its first class, so this one is not in the connector's.
 */
public final class Validate {
  private Validate() {}

  public static void main(final String[] arguments) {
    final SourceConnector connector =
        ServiceLoader.load(SourceConnector.class).findFirst().orElseThrow();
    System.out.println(connector.version());
    connector
        .validate(Map.of("topic", "t", "synod.nodes", "localhost:9000", "synod.cluster.id", "1"))
        .configValues()
        .forEach(value -> System.out.println(value.errorMessages()));
  }
}
