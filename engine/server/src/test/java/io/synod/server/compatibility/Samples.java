package io.synod.server.compatibility;

import io.synod.codec.client.AuthenticateEncoder;
import io.synod.codec.client.ClusterEncoder;
import io.synod.codec.client.CommandsEncoder;
import io.synod.codec.client.ConnectEncoder;
import io.synod.codec.client.ConnectedEncoder;
import io.synod.codec.client.DisconnectEncoder;
import io.synod.codec.client.Durability;
import io.synod.codec.client.KeepAliveAckEncoder;
import io.synod.codec.client.KeepAliveEncoder;
import io.synod.codec.client.LeaderEncoder;
import io.synod.codec.client.MessageHeaderEncoder;
import io.synod.codec.client.PushEncoder;
import io.synod.codec.client.QueriesEncoder;
import io.synod.codec.client.QueryConsistency;
import io.synod.codec.client.RejectCode;
import io.synod.codec.client.RejectedEncoder;
import io.synod.codec.client.ReplyKind;
import io.synod.codec.feed.RefusalCode;
import io.synod.codec.frame.CommandEntry;
import io.synod.codec.frame.EventMessage;
import io.synod.codec.frame.FeedFrame;
import io.synod.codec.frame.ReplyBuilder;
import io.synod.codec.log.EntryKind;
import io.synod.net.tls.Identity;
import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.LeaseSettings;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.paxos.Role;
import io.synod.paxos.StateOrigin;
import io.synod.server.internal.node.export.ExportCodec;
import io.synod.server.internal.node.export.ExportMessage;
import io.synod.server.internal.node.export.ExportMessage.ArchiveReport;
import io.synod.server.internal.node.export.ExportMessage.ExportRefusal;
import io.synod.server.internal.node.export.ExportMessage.ExportStatus;
import io.synod.server.internal.node.export.ExportMessage.FilePart;
import io.synod.server.internal.node.export.ExportMessage.ReadSnapshot;
import io.synod.server.internal.node.export.ExportMessage.ReadValues;
import io.synod.server.internal.node.export.ExportMessage.ValueRun;
import io.synod.server.internal.peers.cipher.KeyOffer;
import io.synod.server.internal.peers.control.ControlCodec;
import io.synod.server.internal.peers.control.ControlMessage;
import io.synod.server.internal.peers.wire.MessageKind;
import io.synod.server.internal.peers.wire.Messages;
import io.synod.server.internal.statemachine.BatchBuilder;
import io.synod.server.internal.statemachine.CommandApplier;
import io.synod.server.internal.statemachine.CommandRun;
import io.synod.server.internal.statemachine.ReplySink;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One message of every type in the {@link #SCHEMAS}, as this build writes it. The fixtures of
 * earlier releases hold the same samples, so their values must not change. Add a sample for each
 * new message.
 */
final class Samples {
  static final List<String> SCHEMAS = List.of("peer", "client", "feed", "control", "export", "log");

  static final ControlMessage.Description CLUSTER =
      new ControlMessage.Description(5, "ledger", configuration(), configuration(), true, false);

  /** The log revokes a certificate by an id that is derived from its identity. */
  static final Identity CERTIFIED = new Identity(5, Identity.Role.CLIENT, "trader", BigInteger.TEN);

  /** The payload of every sample, read as a long. */
  static final long AMOUNT = 0x0102_0304_0506L;

  private static final long CLIENT_ID = 7;
  private static final long SESSION_ID = 1 << 20;
  private static final int LENGTH = Long.BYTES;

  private final Map<String, byte[]> samples = new TreeMap<>();
  private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1024]);
  private final UnsafeBuffer payload = new UnsafeBuffer(new byte[LENGTH]);
  private final MessageHeaderEncoder header = new MessageHeaderEncoder();

  private Samples() {
    payload.putLong(0, AMOUNT, ByteOrder.LITTLE_ENDIAN);
  }

  /** Returns the samples of one of the {@link #SCHEMAS} by name. */
  static Map<String, byte[]> of(final String schema) {
    final Samples all = new Samples();
    switch (schema) {
      case "peer" -> all.addPeerMessages();
      case "client" -> {
        all.addIngress();
        all.addControlResponses();
        all.addResults();
      }
      case "feed" -> all.addFeedMessages();
      case "control" -> all.addControlMessages();
      case "export" -> all.addExportMessages();
      default -> {
        all.addBatches();
        all.samples.put("CHANGE", ConfigurationCodec.encode(configuration()));
      }
    }
    return all.samples;
  }

  static Map<String, ControlMessage> controlMessages() {
    final byte[] key = new byte[KeyOffer.KEY_LENGTH];
    Arrays.fill(key, (byte) 9);
    return Map.of(
        "LINK",
        new ControlMessage.Link(1, 2, null),
        "LINK_WITH_KEY",
        new ControlMessage.Link(1, 2, new KeyOffer(3, key)),
        "DESCRIBE",
        new ControlMessage.Describe(3, "a:9000", 4),
        "DESCRIPTION",
        CLUSTER,
        "UNLISTED",
        new ControlMessage.Unlisted(6, true),
        "BOOTSTRAP",
        new ControlMessage.Bootstrap(true),
        "TICKET",
        new ControlMessage.Ticket(1, "1=a:9000", 7),
        "REFUSAL",
        new ControlMessage.Refusal("no"));
  }

  static Map<String, ExportMessage> exportMessages() {
    final DirectBuffer bytes = new UnsafeBuffer(new byte[] {1, 0, 0, 0, 7});
    return Map.of(
        "REFUSAL",
        new ExportRefusal("no"),
        "STATUS",
        new ExportStatus(true, 2, 3, 4, 1, CLUSTER),
        "REPORT",
        new ArchiveReport(5, 6),
        "READ_VALUES",
        new ReadValues(7),
        "VALUE_RUN",
        new ValueRun(7, bytes),
        "HEARTBEAT",
        new ValueRun(8, new UnsafeBuffer(new byte[0])),
        "READ_SNAPSHOT",
        new ReadSnapshot(9),
        "FILE_PART",
        new FilePart(10, bytes));
  }

  private void addControlMessages() {
    controlMessages()
        .forEach(
            (name, message) -> {
              final byte[] frame = ControlCodec.encode(message).array();
              samples.put(name, Arrays.copyOfRange(frame, Integer.BYTES, frame.length));
            });
  }

  private void addExportMessages() {
    final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
    exportMessages().forEach((name, message) -> add(name, out, ExportCodec.encode(message, out)));
  }

  private void addPeerMessages() {
    for (final MessageKind kind : MessageKind.values()) {
      samples.put(kind.name(), new Messages().message(kind));
    }
  }

  private void addIngress() {
    add(
        "AUTHENTICATE",
        new AuthenticateEncoder().wrapAndApplyHeader(buffer, 0, header).name("ann").limit());
    add(
        "CONNECT",
        new ConnectEncoder()
            .wrapAndApplyHeader(buffer, 0, header)
            .clientId(CLIENT_ID)
            .nonce(8)
            .epoch(1)
            .window(16)
            .limit());
    addWithEntry(
        "COMMANDS",
        new CommandsEncoder().wrapAndApplyHeader(buffer, 0, header).sequence(1).limit());
    addWithEntry(
        "QUERIES",
        new QueriesEncoder()
            .wrapAndApplyHeader(buffer, 0, header)
            .number(1)
            .kind(QueryConsistency.LINEARIZABLE)
            .minInstance(1)
            .limit());
    add("KEEP_ALIVE", new KeepAliveEncoder().wrapAndApplyHeader(buffer, 0, header).limit());
    add("DISCONNECT", new DisconnectEncoder().wrapAndApplyHeader(buffer, 0, header).limit());
  }

  private void addControlResponses() {
    add(
        "CLUSTER",
        new ClusterEncoder()
            .wrapAndApplyHeader(buffer, 0, header)
            .sessionTimeoutMs(9_000)
            .configuration(4)
            .nodeId(2)
            .members("1=a:9000/server,2=[::1]:9000/observer")
            .limit());
    add(
        "LEADER",
        new LeaderEncoder().wrapAndApplyHeader(buffer, 0, header).ballot(4).leaderId(2).limit());
    add(
        "CONNECTED",
        new ConnectedEncoder()
            .wrapAndApplyHeader(buffer, 0, header)
            .sessionId(SESSION_ID)
            .ballot(4)
            .appliedThrough(6)
            .confirmedThrough(5)
            .pushedThrough(9)
            .maxCommandLength(100)
            .window(16)
            .durability(Durability.DURABLE)
            .limit());
    add(
        "REJECTED",
        new RejectedEncoder()
            .wrapAndApplyHeader(buffer, 0, header)
            .latestEpoch(3)
            .reason(RejectCode.LIMIT)
            .text("too many")
            .limit());
    add(
        "KEEP_ALIVE_ACK",
        new KeepAliveAckEncoder().wrapAndApplyHeader(buffer, 0, header).pushedThrough(9).limit());
  }

  private void addResults() {
    add(
        "PUSH",
        new PushEncoder()
            .wrapAndApplyHeader(buffer, 0, header)
            .number(2)
            .instance(3)
            .putPayload(payload, 0, LENGTH)
            .limit());
    final ReplyBuilder replies = new ReplyBuilder(1024);
    for (final ReplyKind kind : ReplyKind.values()) {
      if (kind != ReplyKind.NULL_VAL) {
        replies.begin(3, kind);
        replies.append(1, payload, 0, 5);
        replies.append(2, payload, 1, 4);
        add("REPLIES_" + kind, replies.buffer(), replies.length());
      }
    }
  }

  private void addFeedMessages() {
    final ByteBuffer event = ByteBuffer.allocate(EventMessage.lengthOf(LENGTH));
    new EventMessage().encode(new UnsafeBuffer(event), 0, 1, 3, payload, 0, LENGTH);
    Map.of(
            "FEED_REQUEST", FeedFrame.request(2, true, false, "ann"),
            "FEED_KEEP_ALIVE", FeedFrame.keepAlive(),
            "FEED_REFUSAL", FeedFrame.refusal(RefusalCode.DENIED, "no"),
            "FEED_MEMBERS", FeedFrame.members(4, 6, 7, "1=a:9000"),
            "FEED_EVENT", event,
            "FEED_POSITION", FeedFrame.position(5))
        .forEach(
            (name, frame) ->
                samples.put(
                    name,
                    Arrays.copyOfRange(
                        frame.array(), frame.arrayOffset() + Integer.BYTES, frame.limit())));
  }

  private void addBatches() {
    final BatchBuilder batch = new BatchBuilder(1024, LENGTH);
    batch.replyCacheBytes(1 << 24);
    batch.appendOpen(CLIENT_ID, 8, 9_000, 16, 10, "trader");
    batch.append(SESSION_ID, 3, 5, 4, payload, 0, LENGTH);
    batch.append(SESSION_ID, 3, 6, 4, payload, 0, 3);
    CommandEntry.write(buffer, 0, payload, 0, LENGTH);
    final CommandRun run = new CommandRun();
    run.wrap(buffer, 0, CommandEntry.lengthOf(LENGTH));
    run.identify(SESSION_ID, 3, 7, 4, 0);
    batch.appendRejection(run, "forbidden");
    batch.appendSessionEvent(EntryKind.SESSION_KEEP_ALIVE, SESSION_ID, 4);
    batch.appendSessionEvent(EntryKind.SESSION_EXPIRE, SESSION_ID, 0);
    batch.appendSessionEvent(EntryKind.SESSION_CLOSE, SESSION_ID, 4);
    batch.finish(1_000);
    add("BATCH", batch.buffer(), batch.length());
    batch.clear();
    batch.appendTime();
    batch.finish(2_000);
    add("BATCH_TIME", batch.buffer(), batch.length());
    batch.clear();
    batch.appendCheckpoint();
    batch.finish(3_000);
    add("BATCH_CHECKPOINT", batch.buffer(), batch.length());
    final CommandApplier applier = new CommandApplier(new FixtureMachine(), ReplySink.NONE);
    applier.apply(4, batch.buffer(), 0, batch.length());
    batch.clear();
    batch.appendHash(applier.checkpoints().newest(), 1, new StateOrigin(2, -9));
    batch.finish(4_000);
    add("BATCH_RECORDED_HASH", batch.buffer(), batch.length());
    batch.clear();
    batch.appendTimerLimit(70_000);
    batch.finish(5_000);
    add("BATCH_TIMER_LIMIT", batch.buffer(), batch.length());
  }

  private static Configuration configuration() {
    final List<Member> members =
        List.of(
            Member.server(1).withAddress("a:9000").withDiskId(-7),
            Member.server(3).withSlot(2).withAddress("[::1]:9000"),
            new Member(9, Set.of(Role.LEARNER), 5, "c:9000", 0));
    final AgreedSettings agreed =
        AgreedSettings.DEFAULT
            .withLease(new LeaseSettings(5_000, 3))
            .withLengths(100, 200)
            .withApplicationVersion(4)
            .withRevoked(List.of(-3L, 8L));
    final List<Member> first =
        Stream.of(1, 2, 3)
            .map(id -> Member.server(id).withSlot(id - 1).withAddress("h" + id + ":9000"))
            .toList();
    final Configuration origin = Configuration.servers(1, 2, 3);
    return origin
        .next(40, first, origin.quorums(), origin.agreed(), 76)
        .next(41, members, new Quorums(2, 1, 2), agreed, 77);
  }

  private void addWithEntry(final String name, final int length) {
    CommandEntry.write(buffer, length, payload, 0, LENGTH);
    add(name, length + CommandEntry.lengthOf(LENGTH));
  }

  private void add(final String name, final int length) {
    add(name, buffer, length);
    Arrays.fill(buffer.byteArray(), (byte) 0);
  }

  private void add(final String name, final DirectBuffer source, final int length) {
    final byte[] bytes = new byte[length];
    source.getBytes(0, bytes);
    samples.put(name, bytes);
  }
}
