package io.synod.bench.network;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.cli.UserException;
import java.util.List;
import org.junit.jupiter.api.Test;

class NetworkNamespaceTest {
  @Test
  void shouldNeverChangeTheNetworkOfTheHost() {
    assertThrows(
        UserException.class,
        () ->
            NetworkNamespace.emulate(
                new EmulatedNetwork(1, true, 0), NetworkNamespace.current(), List.of()));
  }
}
