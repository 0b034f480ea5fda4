package io.synod.cli.status;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonObject;
import io.synod.api.Durability;
import io.synod.cli.AdminClient;
import io.synod.net.protocol.Endpoint;
import io.synod.server.common.Membership;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * One node's response to {@code /v1/members}.
 *
 * @param endpoint the admin API that has answered.
 * @param nodeId the node that has answered.
 * @param adminApis the admin API of each member by id, as that node assumes it to be.
 * @param json the response as it was received.
 */
public record ClusterView(
    Endpoint endpoint,
    long clusterId,
    int nodeId,
    Membership membership,
    Map<Integer, Endpoint> adminApis,
    JsonObject json) {
  private static final Gson GSON =
      new GsonBuilder()
          .registerTypeAdapter(Membership.Role.class, constants(Membership.Role.class))
          .registerTypeAdapter(Durability.class, constants(Durability.class))
          .create();

  /** Returns the node's response with the status of each member, for which it probes them. */
  public static ClusterView probe(final AdminClient client, final Endpoint endpoint)
      throws IOException, InterruptedException {
    return parse(endpoint, client.get(endpoint, "/v1/members"));
  }

  /** Parses a response, and ignores unknown fields. */
  public static ClusterView parse(final Endpoint endpoint, final JsonObject json)
      throws IOException {
    try {
      final Map<Integer, Endpoint> adminApis = new TreeMap<>();
      json.getAsJsonObject("adminApis")
          .asMap()
          .forEach(
              (id, api) -> adminApis.put(Integer.valueOf(id), Endpoint.parse(api.getAsString())));
      return new ClusterView(
          endpoint,
          json.get("clusterId").getAsLong(),
          json.get("nodeId").getAsInt(),
          GSON.fromJson(json, Membership.class),
          adminApis,
          json);
    } catch (final RuntimeException e) {
      throw new IOException("is not a Synod node", e);
    }
  }

  /** Returns whether the node that has answered considers itself the leader. */
  public boolean isLeader() {
    return nodeId == membership.leaderId();
  }

  /** Returns the address through which a new node can join the node that has answered. */
  public String seed() {
    return membership.members().stream()
        .filter(member -> member.id() == nodeId)
        .map(Membership.Member::address)
        .findAny()
        .orElse("SEED");
  }

  /** Returns false if the node's thread is blocked, so that its response is out of date. */
  boolean isCurrent() {
    return !json.has("stale") || !json.get("stale").getAsBoolean();
  }

  LeaderClaim claim() {
    final long ballot = json.has("ballot") ? json.get("ballot").getAsLong() : 0;
    return new LeaderClaim(nodeId, membership.leaderId(), isLeader(), ballot, isCurrent());
  }

  private static <E extends Enum<E>> JsonDeserializer<E> constants(final Class<E> type) {
    return (json, declared, context) ->
        Enum.valueOf(type, json.getAsString().toUpperCase(Locale.ROOT).replace('-', '_'));
  }
}
