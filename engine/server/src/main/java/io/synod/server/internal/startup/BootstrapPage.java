package io.synod.server.internal.startup;

import io.synod.codec.internal.frame.MessageKeys;
import io.synod.paxos.internal.Configuration;
import io.synod.server.internal.admin.AdminResponse;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The page {@code /bootstrap}, which only a member that has no data and knows no running cluster
 * serves. {@code ?nonce=HEX} returns a random ticket that identifies this process, and {@code
 * ?start=PROOF} orders the process to bootstrap. An order is derived from the ticket, so it has no
 * effect on a later process. The answer also names the member, so that a stale DNS record or a
 * relay cannot make one waiting process stand in for another member. If the cluster has keys, the
 * answer and the order are signed.
 *
 * <p>Any thread may use this class.
 */
public final class BootstrapPage {
  public static final String PATH = "/bootstrap";

  private static final int RANDOM_LENGTH = 16;

  /** How long after handing out its ticket a node expects the order. */
  private static final long ORDER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

  /**
   * A waiting process.
   *
   * @param id is different for every process.
   * @param terms a checksum of the settings on which all members must agree.
   */
  record Ticket(String id, String terms) {}

  private final NodeConfig config;
  private final String ticket = randomHex();
  private final CountDownLatch order = new CountDownLatch(1);
  private volatile long askedNs = System.nanoTime() - ORDER_TIMEOUT_NS;

  /** Creates the page of a member, from the settings with which it would bootstrap. */
  public BootstrapPage(final NodeConfig config) {
    this.config = config;
  }

  /** Answers a request, whose query string is null if it has none. */
  public AdminResponse answer(final String query) {
    final MessageKeys keys = config.keys();
    if (query != null && query.matches("nonce=[0-9a-f]{1,64}")) {
      askedNs = System.nanoTime();
      final String body =
          ticket + " " + terms() + " " + config.nodeId() + " " + describeCluster(config);
      final Map<String, String> headers = new HashMap<>();
      headers.put("Content-Type", "text/plain; charset=utf-8");
      if (keys != null) {
        headers.put(ConfigurationPage.SIGNATURE_HEADER, sign(keys, query + "\n" + body));
      }
      return new AdminResponse(HttpURLConnection.HTTP_OK, headers, bytes(body));
    }
    if (query != null && MessageDigest.isEqual(bytes(query), bytes(orderFor(ticket, keys)))) {
      order.countDown();
      return AdminResponse.json(HttpURLConnection.HTTP_OK, "{}\n");
    }
    return AdminResponse.error(
        HttpURLConnection.HTTP_FORBIDDEN, "this is no order for this process: run synod bootstrap");
  }

  /** Returns true if a bootstrap is in progress, as far as this node can tell. */
  public boolean isOrderExpected() {
    return order.getCount() == 0 || System.nanoTime() - askedNs < ORDER_TIMEOUT_NS;
  }

  /** Returns true if the order has arrived within the timeout. */
  public boolean awaitOrder(final long timeoutMs) throws InterruptedException {
    return order.await(timeoutMs, TimeUnit.MILLISECONDS);
  }

  /** Returns the query string that starts the process with this ticket. The keys may be null. */
  static String orderFor(final String ticket, final MessageKeys keys) {
    return "start=" + (keys == null ? ticket : sign(keys, "start=" + ticket));
  }

  /**
   * Authenticates an answer and returns its ticket.
   *
   * @param signature null if the answer is not signed.
   * @param nodeId the member that was asked.
   * @throws IllegalArgumentException if the node is another member, or has other keys, other
   *     members or another cluster id.
   */
  static Ticket ticketOf(
      final String query,
      final String body,
      final String signature,
      final NodeConfig config,
      final int nodeId) {
    final MessageKeys keys = config.keys();
    if (keys == null
        ? signature != null
        : signature == null || !signature.equals(sign(keys, query + "\n" + body))) {
      throw new IllegalArgumentException("it has another key.file");
    }
    final String[] parts = body.split(" ", 4);
    if (parts.length != 4 || !parts[3].equals(describeCluster(config))) {
      throw new IllegalArgumentException("it has another cluster.id or other members");
    }
    if (!parts[2].equals(Integer.toString(nodeId))) {
      throw new IllegalArgumentException(
          "node "
              + parts[2]
              + " has answered instead of node "
              + nodeId
              + ", so check node.id, address and DNS");
    }
    return new Ticket(parts[0], parts[1]);
  }

  static String randomHex() {
    final byte[] random = new byte[RANDOM_LENGTH];
    new SecureRandom().nextBytes(random);
    return HexFormat.of().formatHex(random);
  }

  /** Omits the application's version, whose default is unknown until a state machine exists. */
  private String terms() {
    final Configuration origin = config.configuration();
    return Integer.toHexString(
        NodeConfig.fingerprint(
            origin.withTerms(origin.terms().withApplicationVersion(1)), config.applicationName()));
  }

  private static String describeCluster(final NodeConfig config) {
    final StringBuilder text = new StringBuilder().append(config.get(NodeSettings.CLUSTER_ID));
    config
        .listedMembers()
        .forEach(
            each ->
                text.append(' ').append(each.member().id()).append('=').append(each.endpoint()));
    return text.toString();
  }

  private static String sign(final MessageKeys keys, final String text) {
    return HexFormat.of().formatHex(keys.sign(bytes(PATH + "?" + text)));
  }

  private static byte[] bytes(final String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
