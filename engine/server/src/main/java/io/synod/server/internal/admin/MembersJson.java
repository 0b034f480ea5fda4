package io.synod.server.internal.admin;

import static io.synod.server.internal.admin.StatusJson.object;
import static io.synod.server.internal.admin.StatusJson.quoted;
import static java.util.stream.Collectors.joining;

import io.synod.server.common.Membership;
import io.synod.server.common.MembershipChangeException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpStatus;

/**
 * Formats the responses of {@code /members}. The fields have the names of the components of {@link
 * Membership}, so that the {@code synod} command can read them back into that record.
 */
final class MembersJson {
  private MembersJson() {}

  static String of(final AdminSource source, final Membership membership) {
    final Map<String, String> settings = source.settings();
    final Map<Integer, String> adminApis = new LinkedHashMap<>();
    membership.members().forEach(member -> adminApis.put(member.id(), adminApi(settings, member)));
    return String.format(
        Locale.ROOT,
        "{\"clusterId\":%s,\"nodeId\":%s,\"number\":%d,\"leaderId\":%d,\"members\":%s,"
            + "\"phase1Quorum\":%d,\"phase2Quorum\":%d,\"applicationVersion\":%d,"
            + "\"formatVersion\":%d,\"settings\":%s,\"statuses\":%s,\"adminApis\":%s}\n",
        settings.get("cluster.id"),
        settings.get("node.id"),
        membership.number(),
        membership.leaderId(),
        membership.members().stream().map(MembersJson::member).collect(joining(",", "[", "]")),
        membership.phase1Quorum(),
        membership.phase2Quorum(),
        membership.applicationVersion(),
        membership.formatVersion(),
        object(membership.settings(), StatusJson::quoted),
        object(membership.statuses(), MembersJson::status),
        object(adminApis, StatusJson::quoted));
  }

  /** Describes a change that did not settle. A follower names the leader and its admin API. */
  static AdminResponse failure(final AdminSource source, final MembershipChangeException failure) {
    final Map<String, String> fields = new LinkedHashMap<>();
    fields.put("error", quoted(failure.getMessage()));
    fields.put("reason", quoted(StatusJson.name(failure.reason())));
    source
        .knownMembership()
        .member(failure.leaderId())
        .ifPresent(
            leader -> {
              fields.put("leaderId", Integer.toString(leader.id()));
              fields.put("leader", quoted(adminApi(source.settings(), leader)));
            });
    final int status =
        switch (failure.reason()) {
          case NOT_LEADER -> HttpStatus.MISDIRECTED_REQUEST_421;
          case INVALID -> HttpStatus.CONFLICT_409;
          case NOT_READY -> HttpStatus.SERVICE_UNAVAILABLE_503;
          case OUTCOME_UNKNOWN -> HttpStatus.GATEWAY_TIMEOUT_504;
        };
    return AdminResponse.json(status, object(fields, Function.identity()) + "\n");
  }

  /** Assumes that the member has the same {@code http.port} setting as this node. */
  private static String adminApi(
      final Map<String, String> settings, final Membership.Member member) {
    final String port = settings.getOrDefault("http.port", "");
    final String address = member.address();
    return port.matches("[0-9]+")
        ? address.substring(0, address.lastIndexOf(':') + 1) + port
        : address;
  }

  private static String member(final Membership.Member member) {
    return String.format(
        Locale.ROOT,
        "{\"id\":%d,\"role\":\"%s\",\"address\":%s,\"upstream\":%d}",
        member.id(),
        StatusJson.name(member.role()),
        quoted(member.address()),
        member.upstream());
  }

  private static String status(final Membership.Status status) {
    return String.format(
        Locale.ROOT,
        "{\"storedThrough\":%d,\"appliedThrough\":%d,\"lag\":%d,\"isCaughtUp\":%b,\"problem\":%s,"
            + "\"minApplicationVersion\":%d,\"maxApplicationVersion\":%d,\"maxFormatVersion\":%d,"
            + "\"durability\":\"%s\",\"maxCommandLength\":%d}",
        status.storedThrough(),
        status.appliedThrough(),
        status.lag(),
        status.isCaughtUp(),
        quoted(status.problem()),
        status.minApplicationVersion(),
        status.maxApplicationVersion(),
        status.maxFormatVersion(),
        StatusJson.name(status.durability()),
        status.maxCommandLength());
  }
}
