package io.synod.examples.exchange.fix;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.synod.client.ClientContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import quickfix.ApplicationAdapter;
import quickfix.ConfigError;
import quickfix.FieldNotFound;
import quickfix.IncorrectTagValue;
import quickfix.Message;
import quickfix.RejectLogon;
import quickfix.RuntimeError;
import quickfix.SessionID;
import quickfix.SessionSettings;
import quickfix.ThreadedSocketAcceptor;
import quickfix.UnsupportedMessageType;
import quickfix.field.MsgType;
import quickfix.fix44.MessageFactory;
import quickfix.mina.message.FIXProtocolCodecFactory;

/**
 * A FIX 4.4 acceptor in front of the exchange. Each FIX session trades for one account, and has its
 * own thread, its own file and its own Synod session.
 *
 * <p>Three rules make a crash at any point harmless. A request counts as received only after the
 * cluster has committed it. Its request id is derived from its MsgSeqNum, so the exchange ignores
 * it if it is resent. A report is stored together with its position in the event feed.
 */
public final class FixGateway implements AutoCloseable {

  private final Map<String, FixSession> sessions =
      new TreeMap<>(Comparator.nullsFirst(Comparator.<String>naturalOrder()));
  private FileChannel lock;
  private ThreadedSocketAcceptor acceptor;

  private FixGateway() {}

  /**
   * Starts to accept FIX connections. The gateway connects to the cluster at each Logon.
   *
   * @param directory holds the message stores. It is created if necessary.
   * @param cluster returns a new context for each call. The gateway adds each account's
   *     certificate.
   * @throws IllegalArgumentException if the settings are invalid.
   * @throws IOException if the directory or the port cannot be used.
   */
  public static FixGateway start(
      final GatewaySettings settings, final Path directory, final Supplier<ClientContext> cluster)
      throws IOException {
    final FixGateway gateway = new FixGateway();
    boolean isStarted = false;
    try {
      cluster.get().conclude();
      final SessionSettings values = settings.sessionSettings();
      gateway.open(values, directory, cluster);
      gateway.listen(values);
      if (!settings.unusedKeys().isEmpty()) {
        FixSession.logWarning("These settings have no effect: " + settings.unusedKeys());
      }
      isStarted = true;
      return gateway;
    } catch (final ConfigError e) {
      throw new IllegalArgumentException("invalid FIX settings: " + e.getMessage(), e);
    } catch (final RuntimeError e) {
      throw new IOException("cannot accept FIX connections: " + e.getMessage(), e);
    } finally {
      if (!isStarted) {
        gateway.close();
      }
    }
  }

  /** Returns the address on which the gateway listens. */
  public InetSocketAddress address() {
    return (InetSocketAddress) acceptor.getEndpoints().iterator().next().getLocalAddress();
  }

  /** Returns a QuickFIX settings file for the clients. It does not reveal the passwords. */
  public String clientSettings() {
    final InetAddress host = address().getAddress();
    final StringBuilder text = new StringBuilder("[default]\nConnectionType=initiator\n");
    text.append("BeginString=FIX.4.4\nSocketConnectHost=")
        .append(host.isAnyLocalAddress() ? "localhost" : host.getHostAddress())
        .append("\nSocketConnectPort=")
        .append(address().getPort())
        .append("\nHeartBtInt=30\nReconnectInterval=1\nNonStopSession=Y\n")
        .append("UseDataDictionary=Y\nDataDictionary=FIX44.xml\nFileStorePath=fix-client\n");
    for (final FixSession session : sessions.values()) {
      text.append("\n[session]\nSenderCompID=").append(session.id.getTargetCompID());
      text.append("\nTargetCompID=").append(session.id.getSenderCompID()).append('\n');
      if (!session.options.password().isEmpty()) {
        text.append("LogonTag=554=<password>\n");
      }
    }
    return text.toString();
  }

  /** Logs all clients out, and releases all resources. */
  @Override
  public void close() {
    if (acceptor != null) {
      acceptor.stop();
    }
    for (final FixSession session : sessions.values()) {
      session.close();
    }
    CloseHelper.quietClose(lock);
  }

  private void open(
      final SessionSettings settings, final Path directory, final Supplier<ClientContext> cluster)
      throws ConfigError, IOException {
    lock = FileChannel.open(Files.createDirectories(directory).resolve("lock"), CREATE, WRITE);
    if (lock.tryLock() == null) {
      throw new IOException("another gateway is using " + directory);
    }
    SessionStore.checkVersion(directory);
    final Set<String> accounts = new HashSet<>();
    for (final Iterator<SessionID> ids = settings.sectionIterator(); ids.hasNext(); ) {
      final SessionID id = ids.next();
      final SessionOptions options = SessionOptions.of(settings, id);
      if (!accounts.add(options.account())) {
        throw new ConfigError(
            "session " + id.getTargetCompID() + ": each session needs its own account in Identity");
      }
      options.secure(cluster.get()).conclude();
      sessions.put(id.getTargetCompID(), new FixSession(id, options, directory, cluster));
    }
  }

  private void listen(final SessionSettings settings) throws ConfigError {
    acceptor =
        ThreadedSocketAcceptor.newBuilder()
            .withSettings(settings)
            .withApplication(new Callbacks())
            .withMessageStoreFactory(id -> session(id).store)
            .withLogFactory(this::session)
            .withMessageFactory(new OrderedResponses())
            .build();
    final ConnectionGuard guard = new ConnectionGuard(sessions);
    acceptor.setIoFilterChainBuilder(
        chain -> chain.addBefore(FIXProtocolCodecFactory.FILTER_NAME, "guard", guard));
    acceptor.start();
  }

  private FixSession session(final SessionID id) {
    return sessions.get(id.getTargetCompID());
  }

  /**
   * Delays QuickFIX/J's own rejects and Logouts until the earlier requests have been answered. The
   * factory is its only callback that runs before it counts the message and takes the sender's
   * lock.
   */
  private static final class OrderedResponses extends MessageFactory {
    private static final Set<String> TYPES =
        Set.of(MsgType.REJECT, MsgType.BUSINESS_MESSAGE_REJECT, MsgType.LOGOUT);

    @Override
    public Message create(final String beginString, final String type) {
      if (TYPES.contains(type) && FixSession.served() != null) {
        FixSession.served().awaitResponses();
      }
      return super.create(beginString, type);
    }
  }

  private final class Callbacks extends ApplicationAdapter {
    @Override
    public void fromAdmin(final Message message, final SessionID id)
        throws FieldNotFound, RejectLogon {
      FixSession.served().onAdminMessage(message);
    }

    @Override
    public void fromApp(final Message message, final SessionID id)
        throws FieldNotFound, IncorrectTagValue, UnsupportedMessageType {
      FixSession.served().onRequest(message);
    }

    @Override
    public void onLogout(final SessionID id) {
      session(id).onLogout();
    }
  }
}
