package io.synod.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonParser;
import io.synod.api.Durability;
import io.synod.net.protocol.Endpoint;
import io.synod.server.common.Membership;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads {@code GET /v1/members} as the first release writes it, and with members of a later one.
 */
class ClusterViewTest {
  private static final String FIRST_RELEASE =
      """
      {NEW"clusterId":3,"nodeId":1,"number":4,"leaderId":1,
       "members":[{NEW"id":1,"role":"server","address":"a:9000"}],
       "phase1Quorum":1,"phase2Quorum":1,"applicationVersion":2,"formatVersion":1,
       "revoked": ["00000000000000ff"], "settings":{"lease.ms":"0"},
       "statuses":{"1":{NEW"storedThrough":9,"appliedThrough":8,"lag":0,"isCaughtUp":true,
         "problem":"","isReady":true,"unreachable":[2],
         "minApplicationVersion":1,"maxApplicationVersion":2,"maxFormatVersion":1,
         "durability":"durable","maxCommandLength":100}},
       "adminApis":{"1":"a:9000"}}
      """;

  @ParameterizedTest
  @ValueSource(strings = {"", "\"later\":{\"id\":[7]},"})
  void shouldIgnoreUnknownMembers(final String added) throws IOException {
    final ClusterView view =
        ClusterView.parse(
            new Endpoint("a", 9000),
            JsonParser.parseString(FIRST_RELEASE.replace("NEW", added)).getAsJsonObject());

    assertEquals(
        new Membership(
            4,
            1,
            List.of(new Membership.Member(1, Membership.Role.SERVER, "a:9000")),
            1,
            1,
            2,
            1,
            Map.of("lease.ms", "0"),
            List.of("00000000000000ff"),
            Map.of(
                1,
                new Membership.Status(
                    9, 8, 0, true, "", true, Set.of(2), 1, 2, 1, Durability.DURABLE, 100))),
        view.membership());
  }
}
