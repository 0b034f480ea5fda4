package io.synod.server.internal.startup;

import io.synod.client.internal.protocol.Endpoint;
import io.synod.codec.internal.frame.MessageKeys;
import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.ConfigurationCodec;
import io.synod.paxos.internal.Member;
import io.synod.server.internal.admin.AdminResponse;
import io.synod.server.internal.admin.JsonCodec;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.membership.MembershipWatch;
import java.net.HttpURLConnection;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The admin API's page {@code GET /configuration}, from which a node learns the membership if it
 * has no stream to a current member. If the cluster has keys, the page is signed together with a
 * nonce of the caller, so it can be neither forged nor replayed.
 *
 * @param origin the cluster's first configuration.
 * @param latest the newest configuration that the answering node knows to be chosen.
 * @param isSettled whether the latest configuration is known to have chosen a value.
 * @param heard the ids of the peers that the answering node has heard since it started.
 */
public record ConfigurationPage(
    long clusterId,
    String application,
    Configuration origin,
    Configuration latest,
    boolean isSettled,
    List<Integer> heard) {
  public static final String PATH = "/configuration";

  /** Marks a request of a node. A page of another web site cannot make a browser send it. */
  public static final String NODE_HEADER = "Synod-Node";

  static final String SIGNATURE_HEADER = "Synod-Signature";

  private static final Pattern QUERY =
      Pattern.compile(
          "nonce=[0-9a-f]{1,64}(?:(?<claim>&id=(?<id>\\d{1,5})&address=(?<address>[\\w.%-]+)"
              + "&number=(?<number>\\d{1,7}))(?:&signature=(?<signature>[0-9a-f]{64}))?)?");
  private static final Pattern APPLICATION = Pattern.compile("[A-Za-z0-9._$-]*");

  /** The page as JSON. The configurations are Base64 of the SBE message Change. */
  private record Body(
      long clusterId,
      String application,
      String origin,
      String latest,
      boolean settled,
      List<Integer> heard) {}

  /** Omits a configuration that a peer has only claimed, because a joining node would store it. */
  public static ConfigurationPage of(final NodeConfig config, final MembershipWatch membership) {
    final MembershipWatch.View view = membership.view();
    return new ConfigurationPage(
        config.clusterId(),
        config.applicationName(),
        config.configuration(),
        view.confirmed(),
        view.isConfirmedSettled(),
        membership.heard());
  }

  /**
   * Returns the parameters with which a running node names itself in a request.
   *
   * @param number the number of the node's confirmed configuration.
   */
  static String caller(final NodeConfig config, final int number) {
    final String address =
        URLEncoder.encode(config.ownEndpoint().toString(), StandardCharsets.UTF_8);
    final String claim = "&id=" + config.nodeId() + "&address=" + address + "&number=" + number;
    return config.keys() == null
        ? claim
        : claim + "&signature=" + HexFormat.of().formatHex(config.keys().sign(signed(claim, "")));
  }

  /** Returns true if a request names a caller, which only a node may do. The query may be null. */
  public static boolean namesCaller(final String path, final String query) {
    return path.equals(PATH) && query != null && query.contains("&");
  }

  /**
   * Passes the caller that a request names, and the number of its configuration, to a listener. A
   * claim that is invalid or not authentic is ignored.
   *
   * @param query the query string, or null if there is none.
   * @param keys the cluster's keys, or null if it has none.
   */
  public static void readCaller(
      final String query, final MessageKeys keys, final ObjIntConsumer<Member> listener) {
    final Matcher match = QUERY.matcher(String.valueOf(query));
    if (!match.matches() || match.group("claim") == null) {
      return;
    }
    final byte[] signature =
        HexFormat.of().parseHex(Objects.requireNonNullElse(match.group("signature"), ""));
    if (keys != null && !keys.isAuthentic(signed(match.group("claim"), ""), signature)) {
      return;
    }
    try {
      final Endpoint address =
          Endpoint.parse(URLDecoder.decode(match.group("address"), StandardCharsets.UTF_8));
      listener.accept(
          Member.server(Integer.parseInt(match.group("id"))).withAddress(address.toString()),
          Integer.parseInt(match.group("number")));
    } catch (final IllegalArgumentException ignored) {
      // The page is public, so the request is answered anyway.
    }
  }

  /**
   * Answers a request.
   *
   * @param query the query string, or null if there is none.
   * @param keys the cluster's keys, or null if it has none.
   */
  public AdminResponse answer(final String query, final MessageKeys keys) {
    if (query != null && !QUERY.matcher(query).matches()) {
      return AdminResponse.error(
          HttpURLConnection.HTTP_BAD_REQUEST,
          "the query of /configuration must be empty, or nonce=HEX with at most 64 digits");
    }
    final String json =
        JsonCodec.get()
            .write(
                new Body(clusterId, application, encode(origin), encode(latest), isSettled, heard));
    final Map<String, String> headers = new HashMap<>();
    headers.put("Content-Type", "application/json; charset=utf-8");
    if (keys != null) {
      headers.put(SIGNATURE_HEADER, HexFormat.of().formatHex(keys.sign(signed(query, json))));
    }
    return new AdminResponse(
        HttpURLConnection.HTTP_OK, headers, json.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Authenticates and parses an answer. Unknown fields are ignored.
   *
   * @param signature the value of {@link #SIGNATURE_HEADER}, or null if there is none.
   * @param keys this node's keys, or null if it has none.
   * @throws IllegalArgumentException if the answer is not authentic or not valid.
   */
  static ConfigurationPage parse(
      final String query, final String json, final String signature, final MessageKeys keys) {
    if (keys == null && signature != null) {
      throw new IllegalArgumentException("its cluster signs messages: set key.file");
    }
    if (keys != null
        && (signature == null
            || !keys.isAuthentic(signed(query, json), HexFormat.of().parseHex(signature)))) {
      throw new IllegalArgumentException(
          "its answer is not signed with a key in key.file: use the cluster's keys");
    }
    final Body body = JsonCodec.get().read(json, Body.class);
    if (body.clusterId() < 0
        || !APPLICATION.matcher(body.application()).matches()
        || body.heard().contains(null)) {
      throw new IllegalArgumentException("its answer has an invalid field");
    }
    return new ConfigurationPage(
        body.clusterId(),
        body.application(),
        decode(body.origin()),
        decode(body.latest()),
        body.settled(),
        body.heard());
  }

  /** Returns true if the page describes the cluster of a node. */
  boolean isOfCluster(final NodeConfig config) {
    return clusterId == config.clusterId() && fingerprint() == config.fingerprint();
  }

  int fingerprint() {
    return NodeConfig.fingerprint(origin, application);
  }

  private static byte[] signed(final String query, final String json) {
    return (PATH + "?" + query + "\n" + json).getBytes(StandardCharsets.UTF_8);
  }

  private static String encode(final Configuration configuration) {
    return Base64.getEncoder().encodeToString(ConfigurationCodec.encode(configuration));
  }

  private static Configuration decode(final String text) {
    final Configuration configuration = ConfigurationCodec.decode(Base64.getDecoder().decode(text));
    // An invalid address must be refused here, because it would stop the node's thread.
    configuration.peers().forEach(member -> Endpoint.parse(member.address()));
    return configuration;
  }
}
