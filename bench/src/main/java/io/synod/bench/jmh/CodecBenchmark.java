package io.synod.bench.jmh;

import io.synod.codec.peer.AcceptDecoder;
import io.synod.codec.peer.AcceptEncoder;
import io.synod.codec.peer.Durability;
import io.synod.codec.peer.MessageHeaderDecoder;
import io.synod.codec.peer.MessageHeaderEncoder;
import io.synod.paxos.Configuration;
import io.synod.server.internal.peers.wire.MessageKind;
import io.synod.server.internal.peers.wire.PeerEncoder;
import io.synod.server.internal.peers.wire.PeerOutput;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.server.internal.peers.wire.WireConfig;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.infra.Blackhole;

/**
 * Measures encoding, decoding and the checksum of the Accept that every commit needs. It carries 64
 * bytes.
 *
 * <p>One operation takes about as long as reading the clock. Percentiles are therefore sampled for
 * batches of 1,000 messages at separate offsets, so a result in microseconds equals nanoseconds per
 * message.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class CodecBenchmark extends ForkedBenchmark {
  private static final int VALUE_LENGTH = 64;
  private static final int BATCH = 1_000;
  private static final int STRIDE = 256;

  private final UnsafeBuffer messages = new UnsafeBuffer(new byte[BATCH * STRIDE]);
  private final UnsafeBuffer value = new UnsafeBuffer(new byte[VALUE_LENGTH]);
  private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
  private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
  private final AcceptEncoder encoder = new AcceptEncoder();
  private final AcceptDecoder decoder = new AcceptDecoder();
  private final UnsafeBuffer claim = new UnsafeBuffer(ByteBuffer.allocateDirect(STRIDE));
  private final PeerEncoder peerEncoder =
      new PeerEncoder(
          new WireConfig(1, Configuration.servers(1, 2, 3), 1, Durability.REPLICATED, VALUE_LENGTH),
          1,
          new ClaimOutput());

  private long instance;
  private long offered;
  private long committed;

  /** Prepares the messages that the decoding benchmarks read. */
  @Setup
  public void encodeAll() {
    encodeThousandAccepts();
  }

  /**
   * Checks that the transport's encoder skipped no Accept, and that the messages can be decoded.
   */
  @TearDown
  public void check() {
    WorkCheck.exactly(offered, committed, "Accepts with a checksum");
    for (int i = 0; i < BATCH; i++) {
      decoder.wrapAndApplyHeader(messages, i * STRIDE, headerDecoder);
      WorkCheck.exactly(VALUE_LENGTH, decoder.valueLength(), "bytes in a decoded value");
    }
  }

  /** Encodes an Accept with the SBE encoder alone. */
  @Benchmark
  public int encodeAccept() {
    return encode(0);
  }

  /**
   * Encodes an Accept as the transport does: into off-heap memory like a term buffer, with a
   * checksum.
   */
  @Benchmark
  public boolean encodeAcceptWithChecksum() {
    offered++;
    return peerEncoder.accept(65537, 1, ++instance, instance - 1, value, 0, VALUE_LENGTH);
  }

  @Benchmark
  public void decodeAccept(final Blackhole blackhole) {
    decode(0, blackhole);
  }

  /** Encodes 1,000 Accepts, to sample percentiles. */
  @Benchmark
  @BenchmarkMode(Mode.SampleTime)
  @OutputTimeUnit(TimeUnit.MICROSECONDS)
  public int encodeThousandAccepts() {
    int length = 0;
    for (int i = 0; i < BATCH; i++) {
      length += encode(i * STRIDE);
    }
    return length;
  }

  /** Decodes 1,000 Accepts, to sample percentiles. */
  @Benchmark
  @BenchmarkMode(Mode.SampleTime)
  @OutputTimeUnit(TimeUnit.MICROSECONDS)
  public void decodeThousandAccepts(final Blackhole blackhole) {
    for (int i = 0; i < BATCH; i++) {
      decode(i * STRIDE, blackhole);
    }
  }

  private int encode(final int offset) {
    encoder.wrapAndApplyHeader(messages, offset, headerEncoder);
    encoder.sender().clusterId(1).incarnation(1).configuration(1).nodeId(1);
    encoder
        .ballot(65537)
        .baseInstance(1)
        .instance(++instance)
        .chosenThrough(instance - 1)
        .putValue(value, 0, VALUE_LENGTH);
    return encoder.encodedLength();
  }

  private void decode(final int offset, final Blackhole blackhole) {
    decoder.wrapAndApplyHeader(messages, offset, headerDecoder);
    blackhole.consume(decoder.sender().clusterId());
    blackhole.consume(decoder.sender().incarnation());
    blackhole.consume(decoder.ballot());
    blackhole.consume(decoder.baseInstance());
    blackhole.consume(decoder.instance());
    blackhole.consume(decoder.chosenThrough());
    blackhole.consume(decoder.valueLength());
  }

  private final class ClaimOutput implements PeerOutput {
    @Override
    public int tryClaim(
        final int to, final PeerStream stream, final int headLength, final int valueLength) {
      return 0;
    }

    @Override
    public MutableDirectBuffer claimedBuffer() {
      return claim;
    }

    @Override
    public boolean commit(
        final MessageKind kind, final DirectBuffer source, final int offset, final int length) {
      claim.putBytes(kind.headLength(), source, offset, length);
      committed++;
      return true;
    }
  }
}
