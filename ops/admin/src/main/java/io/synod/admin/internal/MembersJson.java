package io.synod.admin.internal;

import static io.synod.admin.internal.JsonResponses.put;

import com.google.gson.stream.JsonWriter;
import io.synod.net.protocol.Endpoint;
import io.synod.server.common.Membership;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.node.admin.AdminResponse;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.replica.membership.ClusterHealth;
import io.synod.server.internal.runtime.metrics.Metric;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.eclipse.jetty.http.HttpStatus;

/**
 * Writes the responses of {@code /v1/members}. The fields have the names of the components of
 * {@link Membership}, so that the {@code synod} command can read them back into that record.
 */
final class MembersJson {
  private MembersJson() {}

  static void members(final JsonWriter json, final AdminSource node, final Membership membership)
      throws IOException {
    final Map<String, String> settings = node.settings();
    json.name("clusterId").value(Long.parseLong(settings.getOrDefault("cluster.id", "0")));
    json.name("nodeId").value(StatusJson.nodeId(settings));
    json.name("number").value(membership.number());
    json.name("leaderId").value(membership.leaderId());
    json.name("ballot").value(node.metrics().getOrDefault(Metric.BALLOT.key(), 0L).longValue());
    json.name("stale").value(node.isStale());
    put(json, "members", membership.members());
    json.name("phase1Quorum").value(membership.phase1Quorum());
    json.name("phase2Quorum").value(membership.phase2Quorum());
    json.name("applicationVersion").value(membership.applicationVersion());
    json.name("formatVersion").value(membership.formatVersion());
    put(json, "settings", membership.settings());
    put(json, "revoked", membership.revoked());
    put(json, "statuses", membership.statuses());
    if (!membership.statuses().isEmpty()) {
      final ClusterHealth health = ClusterHealth.probed(membership);
      json.name("health").beginObject().name("tolerance").value(health.tolerance());
      put(json, "canTakeOver", health.candidates());
      put(json, "problems", health.problems());
      json.endObject();
    }
    json.name("adminApis").beginObject();
    for (final Membership.Member member : membership.members()) {
      json.name(Integer.toString(member.id())).value(adminApi(settings, member));
    }
    json.endObject();
  }

  /** Describes a change that did not settle. A follower names the leader and its admin API. */
  static AdminResponse failure(final AdminSource node, final MembershipChangeException failure) {
    final int status =
        switch (failure.reason()) {
          case NOT_LEADER -> HttpStatus.MISDIRECTED_REQUEST_421;
          case INVALID -> HttpStatus.CONFLICT_409;
          case NOT_READY -> HttpStatus.SERVICE_UNAVAILABLE_503;
          case OUTCOME_UNKNOWN -> HttpStatus.GATEWAY_TIMEOUT_504;
        };
    final Optional<Membership.Member> leader = node.knownMembership().member(failure.leaderId());
    return JsonResponses.response(
        status,
        json -> {
          json.name("error").value(failure.getMessage());
          put(json, "reason", failure.reason());
          if (leader.isPresent()) {
            json.name("leaderId").value(leader.get().id());
            json.name("leader").value(adminApi(node.settings(), leader.get()));
          }
        });
  }

  /** Returns the admin API of every member that a node knows. */
  static List<Endpoint> adminApis(final AdminSource node) {
    final Map<String, String> settings = node.settings();
    return node.knownMembership().members().stream()
        .map(member -> Endpoint.parse(adminApi(settings, member)))
        .toList();
  }

  /** Returns a member's admin API, assuming that it has the same {@code http.port} as this node. */
  static Endpoint adminApi(final String httpPort, final Endpoint member) {
    return httpPort.equals(NodeSettings.AUTO)
        ? member.adminApi()
        : new Endpoint(member.host(), Integer.parseInt(httpPort));
  }

  static String adminApi(final Map<String, String> settings, final Membership.Member member) {
    final String port = settings.getOrDefault(NodeSettings.HTTP_PORT.name(), NodeSettings.AUTO);
    return adminApi(port, Endpoint.parse(member.address())).toString();
  }
}
