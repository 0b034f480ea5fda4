package io.synod.cli.internal.init;

import static io.synod.server.internal.config.NodeSettings.ADMIN_READ_TOKEN_FILE;
import static io.synod.server.internal.config.NodeSettings.ADMIN_TLS_CERTIFICATE_FILE;
import static io.synod.server.internal.config.NodeSettings.ADMIN_TLS_KEY_FILE;
import static io.synod.server.internal.config.NodeSettings.ADMIN_TOKEN_FILE;
import static io.synod.server.internal.config.NodeSettings.CLIENTS_FILE;
import static io.synod.server.internal.config.NodeSettings.CLUSTER_ID;
import static io.synod.server.internal.config.NodeSettings.DATA_DIR;
import static io.synod.server.internal.config.NodeSettings.HTTP_PORT;
import static io.synod.server.internal.config.NodeSettings.KEY_FILE;
import static io.synod.server.internal.config.NodeSettings.MEMBERS;
import static io.synod.server.internal.config.NodeSettings.MTU;
import static io.synod.server.internal.config.NodeSettings.NODE_ID;
import static io.synod.server.internal.config.NodeSettings.WARM_UP;

import io.synod.cli.internal.init.CertificateAuthority.Credential;
import io.synod.server.internal.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Generates the secrets of a new cluster, and writes one directory for each party. A directory has
 * only the secrets that its party needs. Its settings name them by relative paths, so it can be
 * copied anywhere.
 */
final class ClusterFiles {
  static final String NODE_SETTINGS = "node.properties";
  static final String CLUSTER_SETTINGS = "cluster.properties";
  static final String OPERATOR = "operator";

  private static final String KEY = "cluster.key";
  private static final String CLIENTS = "clients.secrets";
  private static final String ADMIN_TOKEN = "admin.token";
  static final String READ_TOKEN = "read.token";
  private static final String CERTIFICATE = "tls.crt";
  private static final String PRIVATE_KEY = "tls.key";
  static final String CA_CERTIFICATE = "ca.crt";
  private static final int SECRET_LENGTH = 32;

  private static final String WARM_UP_ADVICE =
      """

      # Recommended for production: the node compiles its code before it votes, so that its first
      # commits are as fast as later ones. Each start then takes up to a minute longer.
      #warm.up=auto
      """;

  private final SecureRandom random = new SecureRandom();
  private final String key = secret();
  private final String adminToken = secret();
  private final String readToken = secret();
  private final Map<String, String> clientSecrets = new LinkedHashMap<>();
  private final Map<String, String> shared = new LinkedHashMap<>();

  /**
   * Generates the secrets.
   *
   * @param members the value of the setting {@code members}.
   * @param settings further settings of every node, which override the generated ones.
   */
  ClusterFiles(
      final String members, final List<String> clients, final Map<String, String> settings) {
    clients.forEach(name -> clientSecrets.put(name, secret()));
    // The id fits an int, so that JavaScript and YAML, whose numbers are doubles, keep it exact.
    shared.put(CLUSTER_ID.name(), Integer.toString(random.nextInt(1_000_000, Integer.MAX_VALUE)));
    shared.put(MEMBERS.name(), members);
    shared.put(KEY_FILE.name(), KEY);
    shared.put(CLIENTS_FILE.name(), CLIENTS);
    shared.put(ADMIN_TOKEN_FILE.name(), ADMIN_TOKEN);
    shared.put(ADMIN_READ_TOKEN_FILE.name(), READ_TOKEN);
    shared.put(ADMIN_TLS_CERTIFICATE_FILE.name(), CERTIFICATE);
    shared.put(ADMIN_TLS_KEY_FILE.name(), PRIVATE_KEY);
    shared.putAll(settings);
  }

  static String nodeDirectory(final int id) {
    return "node-" + id;
  }

  static String clientDirectory(final String name) {
    return "client-" + name;
  }

  /** Returns the cluster id, or throws {@link IllegalArgumentException} if it is invalid. */
  long clusterId() {
    return NodeConfig.builder()
        .set(CLUSTER_ID.name(), shared.get(CLUSTER_ID.name()))
        .parse(CLUSTER_ID);
  }

  /**
   * Writes a node's directory, and then reads it as the node will.
   *
   * @throws IllegalArgumentException if the node would refuse its settings.
   */
  void writeNode(
      final PrivateDirectory root,
      final int id,
      final Path dataDirectory,
      final Credential node,
      final Credential ca)
      throws IOException {
    final Map<String, String> settings = new LinkedHashMap<>();
    settings.put(NODE_ID.name(), Integer.toString(id));
    settings.put(DATA_DIR.name(), dataDirectory.toString());
    settings.putAll(shared);
    final PrivateDirectory directory = root.createDirectory(nodeDirectory(id));
    directory.write(
        NODE_SETTINGS,
        "# Node "
            + id
            + ". The files that these settings name are in the same directory as this file.\n"
            + "# conf/node.properties in the release archive describes every setting.\n"
            + lines(settings)
            + (settings.containsKey(WARM_UP.name()) ? "" : WARM_UP_ADVICE));
    directory.write(KEY, key + "\n");
    directory.write(CLIENTS, lines(clientSecrets));
    directory.write(ADMIN_TOKEN, adminToken + "\n");
    directory.write(READ_TOKEN, readToken + "\n");
    // With the CA in the chain, a command that is given this node's settings trusts all nodes.
    directory.write(CERTIFICATE, node.certificate() + ca.certificate());
    directory.write(PRIVATE_KEY, node.key());
    NodeConfig.builder().load(directory.path().resolve(NODE_SETTINGS)).build();
  }

  /** Writes the directories of the operator, of each client and of the CA. */
  void writeOthers(final PrivateDirectory root, final Credential ca) throws IOException {
    final Map<String, String> cluster = new LinkedHashMap<>(shared);
    cluster
        .keySet()
        .retainAll(List.of(CLUSTER_ID.name(), MEMBERS.name(), HTTP_PORT.name(), MTU.name()));
    for (final Map.Entry<String, String> client : clientSecrets.entrySet()) {
      final PrivateDirectory directory = root.createDirectory(clientDirectory(client.getKey()));
      directory.write(CLUSTER_SETTINGS, "# The values for a ClientContext.\n" + lines(cluster));
      directory.write(KEY, key + "\n");
      directory.write("client.secret", lines(Map.ofEntries(client)));
    }

    cluster.put(ADMIN_TOKEN_FILE.name(), ADMIN_TOKEN);
    cluster.put(ADMIN_READ_TOKEN_FILE.name(), READ_TOKEN);
    if (!shared.get(ADMIN_TLS_CERTIFICATE_FILE.name()).isEmpty()) {
      cluster.put(ADMIN_TLS_CERTIFICATE_FILE.name(), CA_CERTIFICATE);
    }
    final PrivateDirectory operator = root.createDirectory(OPERATOR);
    operator.write(
        CLUSTER_SETTINGS,
        "# Give this file to synod status and the other admin commands.\n"
            + "# Only synod bootstrap needs a node.properties instead, for the cluster's key.\n"
            + lines(cluster));
    operator.write(ADMIN_TOKEN, adminToken + "\n");
    operator.write(READ_TOKEN, readToken + "\n");
    operator.write(CA_CERTIFICATE, ca.certificate());

    final PrivateDirectory authority = root.createDirectory("ca");
    authority.write(CA_CERTIFICATE, ca.certificate());
    authority.write("ca.key", ca.key());
  }

  private String secret() {
    final byte[] bytes = new byte[SECRET_LENGTH];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private static String lines(final Map<String, String> pairs) {
    return pairs.entrySet().stream()
        .map(pair -> pair.getKey() + "=" + pair.getValue() + "\n")
        .collect(Collectors.joining());
  }
}
