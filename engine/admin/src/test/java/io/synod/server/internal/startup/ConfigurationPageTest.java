package io.synod.server.internal.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.ConfigurationCodec;
import io.synod.paxos.internal.Member;
import io.synod.paxos.internal.Quorums;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads the page as the first release writes it, and with members that a later one appends. */
class ConfigurationPageTest {
  private static final String FIRST_RELEASE =
      "{\"clusterId\":3,\"application\":\"book\",\"origin\":\"%s\",\"latest\":\"%1$s\","
          + "\"settled\":true,\"heard\":[2, 3]%s}\n";

  @ParameterizedTest
  @ValueSource(strings = {"", ",\"later\":{\"clusterId\":9,\"heard\":[]}"})
  void shouldIgnoreUnknownMembers(final String added) {
    final Configuration origin =
        new Configuration(1, List.of(Member.server(1).withAddress("a:9000")), Quorums.majority(1));
    final String json =
        FIRST_RELEASE.formatted(
            Base64.getEncoder().encodeToString(ConfigurationCodec.encode(origin)), added);

    assertEquals(
        new ConfigurationPage(3, "book", origin, origin, true, List.of(2, 3)),
        ConfigurationPage.parse(null, json, null, null));
  }
}
