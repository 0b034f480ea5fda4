package io.synod.cli.init;

import static io.synod.server.internal.config.NodeSettings.ADMIN_READ_TOKEN_FILE;
import static io.synod.server.internal.config.NodeSettings.ADMIN_TOKEN_FILE;
import static io.synod.server.internal.config.NodeSettings.APPLICATION_NAME;
import static io.synod.server.internal.config.NodeSettings.CLUSTER_ID;
import static io.synod.server.internal.config.NodeSettings.DATA_DIR;
import static io.synod.server.internal.config.NodeSettings.HTTP_PORT;
import static io.synod.server.internal.config.NodeSettings.MEMBERS;
import static io.synod.server.internal.config.NodeSettings.NODE_ID;
import static io.synod.server.internal.config.NodeSettings.TLS_CA_FILE;
import static io.synod.server.internal.config.NodeSettings.TLS_CERTIFICATE_FILE;
import static io.synod.server.internal.config.NodeSettings.TLS_KEY_FILE;
import static io.synod.server.internal.config.NodeSettings.WARM_UP;

import io.synod.cli.IdentityOption;
import io.synod.cli.cert.ClusterDirectory;
import io.synod.cli.cert.PrivateDirectory;
import io.synod.net.tls.TlsContext;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Generates the settings and the tokens of a new cluster. The settings name files by relative
 * paths, so a party's directory can be copied anywhere.
 */
final class ClusterFiles {
  private static final int TOKEN_LENGTH = 32;

  private static final String WARM_UP_ADVICE =
      """

      # Recommended for production: the node compiles its code before it votes, so that its first
      # commits are as fast as later ones. Each start then takes up to a minute longer.
      #warm.up=auto
      """;

  private final SecureRandom random = new SecureRandom();
  private final Map<String, String> shared = new LinkedHashMap<>();
  private final boolean hasAdminToken;

  /**
   * Draws the cluster's id.
   *
   * @param members the value of the setting {@code members}.
   * @param settings further settings of every node, which override the generated ones.
   */
  ClusterFiles(
      final String members, final boolean hasAdminToken, final Map<String, String> settings) {
    this.hasAdminToken = hasAdminToken;
    // The id fits an int, so that JavaScript and YAML, whose numbers are doubles, keep it exact.
    shared.put(CLUSTER_ID.name(), Integer.toString(random.nextInt(1_000_000, Integer.MAX_VALUE)));
    shared.put(MEMBERS.name(), members);
    shared.put(TLS_CERTIFICATE_FILE.name(), TlsContext.CERTIFICATE_FILE);
    shared.put(TLS_KEY_FILE.name(), TlsContext.KEY_FILE);
    shared.put(TLS_CA_FILE.name(), TlsContext.AUTHORITIES_FILE);
    shared.put(ADMIN_READ_TOKEN_FILE.name(), ClusterDirectory.READ_TOKEN);
    // One client must not be able to take all sessions.
    shared.put(NodeSettings.SESSION_LIMIT_PER_PRINCIPAL.name(), "256");
    if (hasAdminToken) {
      shared.put(ADMIN_TOKEN_FILE.name(), ClusterDirectory.ADMIN_TOKEN);
    }
    shared.putAll(settings);
  }

  /** Returns the cluster id, or throws {@link IllegalArgumentException} if it is invalid. */
  long clusterId() {
    return NodeConfig.builder()
        .set(CLUSTER_ID.name(), shared.get(CLUSTER_ID.name()))
        .parse(CLUSTER_ID);
  }

  /** Writes the files from which every party gets its own, now and later. */
  void writeShared(final PrivateDirectory ca, final Path dataDirectory) throws IOException {
    ca.write(ClusterDirectory.NODE_SETTINGS, sharedSettings(dataDirectory));
    final Map<String, String> cluster = new LinkedHashMap<>(shared);
    cluster
        .keySet()
        .retainAll(
            List.of(
                CLUSTER_ID.name(),
                MEMBERS.name(),
                HTTP_PORT.name(),
                APPLICATION_NAME.name(),
                TLS_CERTIFICATE_FILE.name(),
                TLS_KEY_FILE.name(),
                TLS_CA_FILE.name()));
    ca.write(
        IdentityOption.SETTINGS_FILE,
        "# The cluster, for a client or a synod command.\n" + lines(cluster));
    ca.write(ClusterDirectory.READ_TOKEN, token());
    if (hasAdminToken) {
      ca.write(ClusterDirectory.ADMIN_TOKEN, token());
    }
  }

  /** Returns the text of a node's settings file. */
  String nodeSettings(final int id, final Path dataDirectory) {
    return String.format(
        "# Node %s. The files that these settings name are in the same directory as this file.\n#"
            + " conf/node.properties in the release archive describes every setting.\n%s%s",
        id, lines(Map.of(NODE_ID.name(), Integer.toString(id))), sharedSettings(dataDirectory));
  }

  private String sharedSettings(final Path dataDirectory) {
    return lines(Map.of(DATA_DIR.name(), dataDirectory.toString()))
        + lines(shared)
        + (shared.containsKey(WARM_UP.name()) ? "" : WARM_UP_ADVICE);
  }

  private String token() {
    final byte[] bytes = new byte[TOKEN_LENGTH];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes) + "\n";
  }

  private static String lines(final Map<String, String> pairs) {
    return pairs.entrySet().stream()
        .map(pair -> pair.getKey() + "=" + pair.getValue() + "\n")
        .collect(Collectors.joining());
  }
}
