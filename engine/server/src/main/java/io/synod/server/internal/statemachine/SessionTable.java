package io.synod.server.internal.statemachine;

import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.codec.snapshot.CachedReplyDecoder;
import io.synod.codec.snapshot.CachedReplyEncoder;
import io.synod.codec.snapshot.Outcome;
import io.synod.codec.snapshot.SessionDecoder;
import io.synod.codec.snapshot.SessionEncoder;
import io.synod.codec.snapshot.SessionTableDecoder;
import io.synod.codec.snapshot.SessionTableEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The table of open client sessions. It is a deterministic function of the log, so it is the same
 * on every node, and it is part of every snapshot.
 */
public final class SessionTable {
  /** The number of low bits of a session id that hold the entry's index in its batch. */
  static final int INDEX_BITS = 14;

  private static final int MAX_REPLY_LENGTH = 1 << 24;
  private static final int MIN_CAPACITY = 8;

  /** Both halves of a client's random id. */
  private record Client(long clientId, long nonce) {}

  /** Iterators are not cached, because the node's thread may iterate while another thread saves. */
  private Long2ObjectHashMap<ClientSession> byId =
      new Long2ObjectHashMap<>(MIN_CAPACITY, Hashing.DEFAULT_LOAD_FACTOR, false);

  private Map<Client, ClientSession> byClient = new HashMap<>();
  private final UnsafeBuffer block = new UnsafeBuffer(new byte[SessionEncoder.BLOCK_LENGTH]);
  private ReplyCache replyCache = new ReplyCache();
  private ClientSession last;
  private long hashSum;
  private boolean hashesOutput;
  private final BiConsumer<Client, ClientSession> hashAdder = this::addToHash;

  /** The number of pushes that the state machine has addressed to all sessions. */
  private long pushes;

  /**
   * Returns the id of the session that a log entry opens. Ids ascend with the position in the log.
   *
   * @param instance the entry's instance, at least 1.
   * @param index the entry's index in its batch, starting at 0.
   */
  public static long idOf(final long instance, final int index) {
    if (index < 0 || index >= 1 << INDEX_BITS) {
      throw new IllegalArgumentException(
          "the entry index is out of range for a session id: instance="
              + instance
              + " index="
              + index);
    }
    return instance << INDEX_BITS | index;
  }

  /** Returns the instance that opened the session, if a session with this id ever existed. */
  static long instanceOf(final long sessionId) {
    return sessionId >>> INDEX_BITS;
  }

  /** Returns the number of open sessions. */
  public int size() {
    return byId.size();
  }

  /** Returns a session, or null if it has ended or never existed. */
  public ClientSession find(final long sessionId) {
    if (last == null || last.id() != sessionId) {
      last = byId.get(sessionId);
    }
    return last;
  }

  /** Passes every session to a consumer, in no defined order. It must not change the table. */
  public void forEach(final Consumer<ClientSession> consumer) {
    byId.values().forEach(consumer);
  }

  /**
   * Returns the number of the latest push to an open session, or 0 if there was none. Pushes to
   * that session and pushes to all sessions share one consecutive numbering.
   */
  public long pushedThrough(final ClientSession session) {
    return pushes + session.pushOffset();
  }

  /** Returns the cache of all sessions' unconfirmed replies. Loading a snapshot replaces it. */
  public ReplyCache replyCache() {
    return replyCache;
  }

  void onPushToAll() {
    pushes++;
  }

  /** Returns the session that a client already has, or null. */
  ClientSession findByClient(final long clientId, final long nonce) {
    return byClient.get(new Client(clientId, nonce));
  }

  /** Adds a newly opened session. Earlier pushes to all sessions do not count for it. */
  void open(final ClientSession session) {
    session.pushOffset(-pushes);
    add(session);
  }

  private void add(final ClientSession session) {
    byId.put(session.id(), session);
    byClient.put(new Client(session.clientId(), session.nonce()), session);
  }

  void remove(final ClientSession session) {
    replyCache.close(session.replies());
    byId.remove(session.id());
    byClient.remove(new Client(session.clientId(), session.nonce()));
    last = null;
  }

  /** Writes the whole table. Equal tables produce equal bytes on every node. */
  public void save(final SnapshotOutput output) {
    final long[] ids = byId.keySet().stream().mapToLong(Long::longValue).toArray();
    Arrays.sort(ids);
    new SessionTableEncoder()
        .wrap(block, 0)
        .pushes(pushes)
        .replyCacheBytes(replyCache.limit())
        .count(ids.length);
    output.write(block, 0, SessionTableEncoder.BLOCK_LENGTH);
    for (final long id : ids) {
      save(byId.get(id), output);
    }
  }

  /**
   * Replaces the whole table with one that {@link #save} wrote.
   *
   * @throws IllegalArgumentException if the bytes are not a valid table.
   */
  public void load(final SnapshotInput input) {
    byId.clear();
    byClient.clear();
    last = null;
    input.read(block, 0, SessionTableEncoder.BLOCK_LENGTH);
    final SessionTableDecoder table =
        new SessionTableDecoder()
            .wrap(block, 0, SessionTableDecoder.BLOCK_LENGTH, SessionTableDecoder.SCHEMA_VERSION);
    pushes = table.pushes();
    final long limit = table.replyCacheBytes();
    require(ReplyCache.isLimit(limit), "replyCacheBytes", limit);
    replyCache = new ReplyCache();
    replyCache.limit(limit);
    final int count = table.count();
    require(count >= 0, "count", count);
    long before = 0;
    for (int i = 0; i < count; i++) {
      final ClientSession session = loadSession(input);
      require(session.id() > before, "sessionId", session.id());
      before = session.id();
      add(session);
    }
  }

  /** Takes over the contents of another table, which must not be used afterwards. */
  public void replaceBy(final SessionTable other) {
    byId = other.byId;
    byClient = other.byClient;
    replyCache = other.replyCache;
    pushes = other.pushes;
    last = null;
  }

  /**
   * Returns a hash of the whole table, which is equal on all nodes that have applied the same
   * prefix of the log. It visits every session, but no reply, and allocates nothing.
   *
   * @param withOutput false to leave out what depends on the replies and the pushes.
   */
  public long hash(final boolean withOutput) {
    hashesOutput = withOutput;
    hashSum = Hash.add(Hash.add(byId.size(), withOutput ? pushes : 0), replyCache.limit());
    byClient.forEach(hashAdder);
    return hashSum;
  }

  private void addToHash(final Client unused, final ClientSession session) {
    hashSum += session.hash(hashesOutput);
  }

  private void save(final ClientSession session, final SnapshotOutput output) {
    final byte[] principal = session.principal().getBytes(StandardCharsets.UTF_8);
    final SessionReplies replies = session.replies();
    final byte[] rejections = replies.evictedRejections().toByteArray();
    new SessionEncoder()
        .wrap(block, 0)
        .sessionId(session.id())
        .clientId(session.clientId())
        .nonce(session.nonce())
        .timeoutNs(session.timeoutNs())
        .lastActiveNs(session.lastActiveNs())
        .confirmedThrough(session.confirmedThrough())
        .evictedThrough(session.evictedThrough())
        .appliedThrough(session.appliedThrough())
        .epoch(session.epoch())
        .pushOffset(session.pushOffset())
        .window(session.window())
        .evictedRejectionsLength(rejections.length)
        .principalLength(principal.length);
    output.write(block, 0, SessionEncoder.BLOCK_LENGTH);
    if (principal.length > 0) {
      output.write(new UnsafeBuffer(principal), 0, principal.length);
    }
    if (rejections.length > 0) {
      output.write(new UnsafeBuffer(rejections), 0, rejections.length);
    }
    final CachedReplyEncoder reply = new CachedReplyEncoder();
    for (long i = session.evictedThrough() + 1; i <= session.appliedThrough(); i++) {
      final SessionReplies.Reader cached = replies.scan(i);
      reply
          .wrap(block, 0)
          .instance(cached.instance())
          .length(cached.length())
          .outcome(cached.outcome());
      output.write(block, 0, CachedReplyEncoder.BLOCK_LENGTH);
      if (cached.length() > 0) {
        output.write(cached.payload(), 0, cached.length());
      }
    }
  }

  private ClientSession loadSession(final SnapshotInput input) {
    input.read(block, 0, SessionDecoder.BLOCK_LENGTH);
    final SessionDecoder decoder =
        new SessionDecoder()
            .wrap(block, 0, SessionDecoder.BLOCK_LENGTH, SessionDecoder.SCHEMA_VERSION);
    final long confirmed = decoder.confirmedThrough();
    final long applied = decoder.appliedThrough();
    final int window = decoder.window();
    require(window >= 1, "window", window);
    require(confirmed >= 0, "confirmedThrough", confirmed);
    require(applied >= confirmed && applied - confirmed <= window, "appliedThrough", applied);
    final long evicted = decoder.evictedThrough();
    require(evicted >= confirmed && evicted <= applied, "evictedThrough", evicted);
    final ClientSession session =
        new ClientSession(
            decoder.sessionId(),
            decoder.clientId(),
            decoder.nonce(),
            decoder.timeoutNs(),
            window,
            loadPrincipal(decoder.principalLength(), input),
            replyCache.open(confirmed, evicted),
            decoder.lastActiveNs());
    session.onEpoch(decoder.epoch());
    session.pushOffset(decoder.pushOffset());
    session
        .replies()
        .restoreRejections(
            loadRejections(decoder.evictedRejectionsLength(), evicted - confirmed, input));
    for (long i = evicted + 1; i <= applied; i++) {
      loadReply(session.replies(), input);
      require(replyCache.bytes() <= replyCache.limit(), "cachedBytes", replyCache.bytes());
    }
    return session;
  }

  private static BitSet loadRejections(
      final int length, final long evictedCount, final SnapshotInput input) {
    require(length >= 0 && length <= MAX_REPLY_LENGTH, "evictedRejectionsLength", length);
    final BitSet bits = BitSet.valueOf(loadBytes(length, input).byteArray());
    require(bits.length() <= evictedCount, "evictedRejectionsLength", length);
    return bits;
  }

  private void loadReply(final SessionReplies replies, final SnapshotInput input) {
    input.read(block, 0, CachedReplyDecoder.BLOCK_LENGTH);
    final CachedReplyDecoder decoder =
        new CachedReplyDecoder()
            .wrap(block, 0, CachedReplyDecoder.BLOCK_LENGTH, CachedReplyDecoder.SCHEMA_VERSION);
    final long instance = decoder.instance();
    final int length = decoder.length();
    require(length >= 0 && length <= MAX_REPLY_LENGTH, "length", length);
    require(decoder.outcomeRaw() <= Outcome.FAILED.value(), "outcome", decoder.outcomeRaw());
    replies.add(instance, decoder.outcome(), loadBytes(length, input), 0, length);
  }

  private static String loadPrincipal(final int length, final SnapshotInput input) {
    require(length >= 0 && length <= BatchBuilder.MAX_TEXT_LENGTH, "principalLength", length);
    final String principal = loadBytes(length, input).getStringWithoutLengthUtf8(0, length);
    // Decoding replaces invalid bytes with longer ones, which the next snapshot could not hold.
    final int encodedLength = principal.getBytes(StandardCharsets.UTF_8).length;
    require(encodedLength == length, "principalLength", encodedLength);
    return principal;
  }

  private static UnsafeBuffer loadBytes(final int length, final SnapshotInput input) {
    final UnsafeBuffer bytes = new UnsafeBuffer(new byte[length]);
    if (length > 0) {
      input.read(bytes, 0, length);
    }
    return bytes;
  }

  private static void require(final boolean condition, final String name, final long value) {
    if (!condition) {
      throw new IllegalArgumentException(
          "the session table in the snapshot is invalid: " + name + "=" + value);
    }
  }
}
