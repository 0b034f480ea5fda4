package io.synod.acceptance.conformance;

import static io.synod.acceptance.conformance.Frame.variable;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;

/** A node's side of one connection. It checks each frame of the client, and answers it. */
final class ScriptedConnection {
  private static final int PAGE_EVENTS = 20;
  private static final int[] SESSION_BLOCKS = {-1, 0, 37, 16, 24, 0, 0};

  final Wire wire;
  ScriptedCluster.Node node;
  boolean isAuthenticated;
  boolean isAdmitted;
  boolean isFollowing;
  int keepAlives;

  final ScriptedCluster cluster;
  private final CaseRun trial;
  private final List<Frame> replies = new ArrayList<>();
  private String name = "a new connection";
  private boolean isFeed;
  private long feedHistory;
  private boolean knowsSession;
  private boolean isOfOtherHistory;
  private boolean hasLed;
  private int routineFrames;
  private int window = -1;

  /** How often the client may still start again at its oldest command. */
  private int restarts;

  /** The next command's sequence or the next event's number. */
  private long next;

  ScriptedConnection(
      final ScriptedCluster cluster, final ScriptedCluster.Node node, final Wire wire) {
    this.cluster = cluster;
    this.node = node;
    this.wire = wire;
    trial = cluster.trial;
  }

  static String event(final long number) {
    return "e".repeat((int) (number % 7));
  }

  void run() {
    try {
      greet();
      while (true) {
        final int length = wire.read(Integer.BYTES).getInt();
        trial.require(
            length >= 8 && length <= (isFeed ? 8188 : Frame.MAX_LENGTH),
            "A frame must have a legal length, but one has " + length + " bytes.");
        onFrame(wire.read(length));
      }
    } catch (final IOException | RuntimeException | AssertionError e) {
      trial.log(name + " has ended: " + e);
    } finally {
      synchronized (trial) {
        CloseHelper.quietClose(wire);
      }
    }
  }

  /** Returns true if this connection gets {@code Cluster} and {@code Leader}. */
  boolean isMember() {
    return isAuthenticated && !isFeed;
  }

  void send(final Frame frame) {
    cluster.output.accept(this, frame);
  }

  void write(final String bytes) {
    if (wire.isOpen()) {
      log(" sends ", bytes);
      wire.write(bytes);
    }
  }

  /** Logs a frame, unless it is one of many keep-alives, acknowledgements or positions. */
  private void log(final String verb, final String bytes) {
    final int template = bytes.length() > 6 ? bytes.charAt(6) : 0;
    routineFrames =
        (isFeed ? template == 2 || template == 7 : template == 5 || template == 18)
            ? routineFrames + 1
            : 0;
    if (routineFrames <= 2) {
      trial.log(name + verb + TestedClient.hex(bytes.substring(0, Math.min(100, bytes.length()))));
    }
  }

  void sendLast(final Frame frame) {
    send(frame);
    wire.end();
  }

  void sendCluster() {
    send(
        Frame.session(
            Frame.CLUSTER,
            variable(cluster.members("/server")),
            cluster.sessionTimeoutMs,
            cluster.configuration,
            (short) node.id));
  }

  void sendLeader() {
    final boolean leads = node.leaderId == node.id;
    hasLed |= leads;
    if (window != 0) {
      isAdmitted = false;
      replies.clear();
    }
    send(Frame.session(13, "", leads ? node.ballot : 0L, (short) node.leaderId));
  }

  void sendReplies() {
    while (!cluster.isHolding() && !replies.isEmpty()) {
      final Frame frame = replies.remove(0);
      if (!frame.isOfQueries()) {
        cluster.repliedThrough = Math.max(cluster.repliedThrough, frame.lastNumber());
      }
      send(frame);
    }
  }

  void sendEvents() {
    if (!node.isOld && feedHistory != node.feedHistory) {
      sendMembers();
    }
    final long last = Math.min(cluster.lastEvent, node.lastEvent);
    for (int count = 0; next <= last && (isFollowing || count < PAGE_EVENTS); next++) {
      if (!node.lacksEvent.test(next)) {
        send(Frame.feed(Frame.EVENT, variable(event(next)), next, next << 33));
        count++;
      }
    }
  }

  /** Unlike a real node, this one leaves it to the subscriber to refuse an unsafe position. */
  private void sendMembers() {
    final String members = variable(cluster.members(""));
    final boolean isSame = feedHistory == 0 || feedHistory == node.feedHistory;
    feedHistory = node.feedHistory;
    send(
        node.isOld
            ? new Frame(Frame.FEED, 5, 0, Frame.pack(cluster.configuration), members)
            : Frame.feed(
                5,
                members,
                cluster.configuration,
                feedHistory,
                isSame ? Long.MAX_VALUE : node.lastSafeEvent));
  }

  private void sendPosition() {
    send(Frame.feed(7, "", Math.min(next, Math.min(cluster.lastEvent, node.lastEvent) + 1)));
  }

  private void greet() throws IOException {
    synchronized (trial) {
      name = "connection " + (cluster.connections.size() + 1);
      cluster.connections.add(this);
      knowsSession = !cluster.commands.isEmpty();
      wire.start(cluster.split, cluster.delayMs, this::onIdle);
    }
    final ByteBuffer bytes = wire.read(Greeting.LENGTH).position(Greeting.LENGTH);
    final Greeting hello = Greeting.decode(bytes);
    final Path certificate;
    final Greeting welcome;
    synchronized (trial) {
      trial.log(name + " greets node " + node.id + " with " + hello);
      isFeed = hello.service() == Service.FEED;
      trial.require(
          !Greeting.isForeign(bytes)
              && hello.version() == 1
              && (isFeed || hello.code() == 1)
              && !hello.isOfOtherCluster(ScriptedCluster.ID)
              && hello.nodeId() <= cluster.nodes.size(),
          "A hello must have version 1, a client's service, a member's id or 0, and the cluster id.");
      trial.require(
          !hello.isOfOtherHistory(ScriptedCluster.HISTORY),
          "A hello must name the history of the first node that has answered, or none.");
      trial.require(wire.getInputStream().available() == 0, "Nothing may precede the welcome.");
      final boolean hangs = node.hangs;
      final boolean isDown = node.isDown;
      if (hello.nodeId() != 0) {
        node = cluster.node(hello.nodeId());
      }
      name += " of node " + node.id;
      final String refusal = cluster.welcome.apply(this);
      if (isDown || node.isDown) {
        wire.reset();
      } else if (hangs) {
        wire.mute();
      } else if (refusal != null) {
        write(refusal);
        wire.end();
      }
      certificate = cluster.certificate;
      isOfOtherHistory = cluster.history != ScriptedCluster.HISTORY;
      welcome =
          wire.isOpen()
              ? new Greeting(
                  1, certificate == null ? 1 : 2, node.id, ScriptedCluster.ID, cluster.history)
              : null;
    }
    if (welcome == null) {
      wire.read(1);
      trial.require(false, "Nothing may follow a hello that the node has not accepted.");
    }
    wire.getOutputStream().write(Frame.welcome(welcome).getBytes(ISO_8859_1));
    if (certificate != null) {
      final String protocol = welcome.applicationProtocol(hello.service());
      trial.require(
          wire.startTls(certificate, cluster.protocol.apply(protocol)).equals(List.of(protocol)),
          "A client must offer " + protocol + " with ALPN, and nothing else.");
    }
  }

  private void onIdle() {
    synchronized (trial) {
      if (isFollowing) {
        sendPosition();
      }
    }
  }

  private void onFrame(final ByteBuffer frame) {
    synchronized (trial) {
      log(" gets  ", variable(Frame.take(frame.duplicate(), frame.limit())));
      trial.require(!isOfOtherHistory, "No frame may be sent to a node of another history.");
      final int block = frame.getShort();
      final int template = frame.getShort();
      final boolean isKnown = template >= 1 && template <= (isFeed ? 2 : 6);
      trial.require(
          frame.getInt() == ((isFeed ? Frame.FEED : Frame.SESSION) | 1 << Short.SIZE)
              && isKnown
              && block == (isFeed ? (template == 1 ? 17 : 0) : SESSION_BLOCKS[template]),
          "A frame must have the message header of one of the client's messages.");
      try {
        if (isFeed) {
          onFeedMessage(template, frame);
        } else {
          onSessionMessage(template, frame);
        }
      } catch (final BufferUnderflowException | IllegalArgumentException e) {
        trial.require(false, "The fields of a message must lie within its frame.");
      }
      trial.require(!frame.hasRemaining(), "A frame must end with its message.");
    }
  }

  private void onFeedMessage(final int template, final ByteBuffer frame) {
    if (template == 2) {
      keepAlives++;
      return;
    }
    final long from = frame.getLong();
    final int flags = frame.get();
    feedHistory = frame.getLong();
    final String statedName = Frame.take(frame, frame.getInt());
    trial.require(!isFollowing, "A subscriber that follows must send no further request.");
    trial.require(from >= 0 && (flags & ~1) == 0, "A request must have a legal number and flags.");
    if (!isAuthenticated) {
      authenticate(statedName);
      sendMembers();
    }
    next = from == 0 ? Math.min(cluster.lastEvent, node.lastEvent) + 1 : from;
    isFollowing = flags == 1;
    sendEvents();
    if (!isFollowing) {
      sendPosition();
    }
  }

  private void onSessionMessage(final int template, final ByteBuffer frame) {
    trial.require(
        isAuthenticated == (template != 1),
        "A client must send Authenticate, and only that, until Cluster arrives.");
    switch (template) {
      case 1 -> {
        authenticate(Frame.take(frame, frame.getInt()));
        sendCluster();
        sendLeader();
      }
      case 2 -> onConnect(frame);
      case 3 -> onCommands(frame.getLong(), frame.getLong(), requests(frame));
      case 4 -> onQueries(frame.getLong(), frame.getLong(), frame.getLong(), requests(frame));
      case 5 -> {
        keepAlives++;
        send(Frame.session(18, "", isAdmitted ? cluster.pushedThrough : 0L));
      }
      default -> {
        cluster.isDisconnected |= isAdmitted;
        wire.end();
      }
    }
  }

  private void authenticate(final String statedName) {
    trial.require(
        statedName.equals(cluster.clientName),
        "The name must be that of the option, or empty without it.");
    isAuthenticated = true;
  }

  private void onConnect(final ByteBuffer frame) {
    final String identity = "%016x%016x".formatted(frame.getLong(), frame.getLong());
    final long sessionId = frame.getLong();
    final long epoch = frame.getLong();
    final int wanted = frame.getInt();
    cluster.acceptsPushes = frame.get() == 1;
    trial.require(
        wanted == 0 || (wanted > 0 && hasLed), "Connect must follow a Leader with a ballot.");
    trial.require(
        cluster.identity == null || identity.equals(cluster.identity),
        "A session must keep its clientId and nonce.");
    trial.require(
        sessionId == ScriptedCluster.SESSION_ID || (sessionId == 0 && !knowsSession),
        "Connect must have the session's id as soon as the client knows it.");
    trial.require(
        epoch > 0
            && (cluster.epoch <= cluster.fencedEpoch
                || epoch == cluster.epoch
                || epoch <= cluster.fencedEpoch),
        "The epoch must be positive, and may change only after FENCED before the first admission.");
    cluster.identity = identity;
    cluster.epoch = Math.max(cluster.epoch, epoch);
    final Frame rejection =
        epoch <= cluster.fencedEpoch
            ? Frame.rejected(5, cluster.fencedEpoch, "fenced")
            : cluster.rejection.apply(this);
    if (rejection != null) {
      sendLast(rejection);
    } else if (wire.isOpen() && (wanted == 0 || node.leaderId == node.id)) {
      window = Math.min(wanted, cluster.window);
      isAdmitted = true;
      restarts++;
      cluster.admissions++;
      send(connected(window == 0 ? 0 : ScriptedCluster.SESSION_ID, window));
    }
  }

  Frame connected(final long sessionId, final int granted) {
    return Frame.session(
        Frame.CONNECTED,
        "",
        sessionId,
        node.ballot,
        cluster.appliedThrough,
        cluster.confirmedThrough,
        cluster.pushedThrough,
        cluster.maxCommandLength,
        granted,
        (byte) 2);
  }

  private List<String> requests(final ByteBuffer frame) {
    trial.require(window >= 0, "A client must send no request before Connected.");
    final int total = frame.remaining();
    final List<String> payloads = new ArrayList<>();
    do {
      final int length = frame.getInt();
      trial.require(frame.getInt() == 2, "A request's length must be followed by the int32 2.");
      trial.require(
          length >= 0 && length <= cluster.maxCommandLength,
          "A request must not exceed maxCommandLength.");
      payloads.add(Frame.take(frame, length));
      trial.require(Frame.take(frame, -length & 7).matches("\0*"), "Padding must be zeros.");
    } while (frame.hasRemaining());
    trial.require(
        payloads.size() == 1 || total <= 16_384,
        "Requests may share a frame only up to 16,384 bytes.");
    return payloads;
  }

  private void onCommands(final long first, final long confirmed, final List<String> payloads) {
    trial.require(window > 0, "A read-only client must send no command.");
    trial.require(
        first == next || restarts-- > 0,
        "Sequences must be consecutive, and may start again only after Connected.");
    next = first + payloads.size();
    trial.require(
        confirmed < first && confirmed <= cluster.repliedThrough,
        "confirmedThrough must not include a command without a reply.");
    trial.require(
        next - 1 - confirmed <= window,
        "At most the window of Connected may follow confirmedThrough.");
    trial.arrived.addAll(payloads);
    for (long sequence = first; sequence < next; sequence++) {
      final String payload = payloads.get((int) (sequence - first));
      trial.require(
          cluster.commands.computeIfAbsent(sequence, none -> payload).equals(payload),
          "Command " + sequence + " must be sent again unchanged.");
    }
    if (isAdmitted && wire.isOpen() && node.ballot == cluster.ballot) {
      trial.require(first <= cluster.appliedThrough + 1, "Sequences must have no gap.");
      cluster.appliedThrough = Math.max(cluster.appliedThrough, next - 1);
      cluster.confirmedThrough = Math.max(cluster.confirmedThrough, confirmed);
      final Frame special = cluster.reply.apply(first);
      if (special == null) {
        replies.add(
            Frame.replies(
                0, first, payloads.stream().map(payload -> "=" + payload).toArray(String[]::new)));
      } else {
        for (long sequence = first; sequence < next; sequence++) {
          replies.add(cluster.reply.apply(sequence));
        }
      }
      sendReplies();
    }
  }

  /**
   * Answers each query with its kind, its payload and its lowest instance if any, the last one
   * first. It rejects "bad". Like a node of release 0.1, it does not wait for the instance.
   */
  private void onQueries(
      final long first, final long kind, final long minInstance, final List<String> payloads) {
    trial.require(first >= 1 && kind >= 1 && kind <= 3, "Queries must have a number and a kind.");
    trial.require(
        minInstance == 0 || (minInstance > 0 && kind == 1),
        "Queries with a lowest instance must have the kind 1.");
    for (int i = payloads.size() - 1; i >= 0; i--) {
      final String result = kind + payloads.get(i) + (minInstance == 0 ? "" : "@" + minInstance);
      trial.require(
          cluster.queries.computeIfAbsent(first + i, none -> result).equals(result),
          "A query's number must never be used for another query.");
      if (isAdmitted) {
        replies.add(Frame.replies(payloads.get(i).equals("bad") ? 2 : 1, first + i, result));
      }
    }
    sendReplies();
  }
}
