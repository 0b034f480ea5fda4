package io.synod.net.socket;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostLookupTest {
  @ParameterizedTest
  @ValueSource(strings = {"stack_3", "Node-1.Example.COM"})
  void shouldUseNoSpellingThatTheJvmMayHaveCached(final String host) {
    for (long first = -40; first < 40; first++) {
      final Set<String> cached = new HashSet<>(Set.of(host));
      for (long second = first; second <= first + 30; second++) {
        final String spelling = HostLookup.spelling(host, second);
        assertTrue(spelling.equalsIgnoreCase(host), spelling);
        assertTrue(cached.add(spelling), spelling);
      }
    }
  }
}
