package io.synod.paxos;

import io.synod.codec.log.ChangeDecoder;
import io.synod.codec.log.ChangeDecoder.IntroductionsDecoder;
import io.synod.codec.log.ChangeEncoder;
import io.synod.codec.log.MessageHeaderDecoder;
import io.synod.codec.log.MessageHeaderEncoder;
import io.synod.codec.peer.Durability;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Converts a {@link Configuration} to and from the SBE message {@code Change}. The log, the seal,
 * snapshots and peer messages all hold a configuration in this form. Only {@link #isChange} is used
 * on the hot path; the other methods allocate.
 */
public final class ConfigurationCodec {
  /** The template id and the schema id, which are adjacent in the message header. */
  private static final int MARK = ChangeDecoder.TEMPLATE_ID | ChangeDecoder.SCHEMA_ID << Short.SIZE;

  /** The roles in the order of their bits. */
  private static final List<Role> ROLES = List.of(Role.PROPOSER, Role.ACCEPTOR, Role.LEARNER);

  private ConfigurationCodec() {}

  /**
   * Returns true if a value of the log is a configuration change rather than a batch or a no-op.
   */
  public static boolean isChange(final DirectBuffer value, final int offset, final int length) {
    return length >= MessageHeaderDecoder.ENCODED_LENGTH
        && value.getInt(
                offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN)
            == MARK;
  }

  /** Encodes a configuration. Equal configurations have equal bytes. */
  public static byte[] encode(final Configuration configuration) {
    final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    final AgreedSettings agreed = configuration.agreed();
    final ChangeEncoder change =
        new ChangeEncoder()
            .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .instance(configuration.instance())
            .requestId(configuration.requestId())
            .leaseNs(agreed.lease().durationNs())
            .number(configuration.number())
            .maxCommandLength(agreed.maxCommandLength())
            .maxValueLength(agreed.maxValueLength())
            .applicationVersion(agreed.applicationVersion())
            .formatVersion(agreed.formatVersion())
            .highestId(configuration.highestId())
            .phase1((short) configuration.quorums().phase1())
            .phase2((short) configuration.quorums().phase2())
            .leaseDriftPercent((short) agreed.lease().driftPercent())
            .durability(agreed.durability().value());
    final List<Member> peers = configuration.peers();
    final ChangeEncoder.NodesEncoder nodes = change.nodesCount(peers.size());
    for (int i = 0; i < peers.size(); i++) {
      final Member member = peers.get(i);
      nodes
          .next()
          .diskId(member.diskId())
          .id(member.id())
          .slot((short) member.slot())
          .roles(bits(member.roles()))
          .removed((short) (i < configuration.members().size() ? 0 : 1))
          .predecessorId(member.predecessor().id())
          .pendingRoles(bits(member.predecessor().pendingRoles()))
          .address(member.address());
    }
    final ChangeEncoder.RevokedEncoder revoked = change.revokedCount(agreed.revoked().size());
    agreed.revoked().forEach(certificate -> revoked.next().certificate(certificate));
    final ChangeEncoder.IntroductionsEncoder introductions =
        change.introductionsCount(configuration.introductions().size());
    for (final Introduction each : configuration.introductions()) {
      introductions
          .next()
          .number(each.number())
          .address(each.address())
          .signature(each.signature());
    }
    return Arrays.copyOf(buffer.byteArray(), change.limit());
  }

  /**
   * Decodes a configuration. Fields that a later version has appended are skipped.
   *
   * @throws IllegalArgumentException if the bytes are not a valid configuration.
   */
  public static Configuration decode(final DirectBuffer value, final int offset, final int length) {
    if (!isChange(value, offset, length)) {
      throw new IllegalArgumentException("the value is not a configuration: length=" + length);
    }
    final UnsafeBuffer bytes = new UnsafeBuffer(value, offset, length);
    final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(bytes, 0);
    require(header.blockLength() >= ChangeDecoder.BLOCK_LENGTH);
    return read(new ChangeDecoder().wrapAndApplyHeader(bytes, 0, header));
  }

  /**
   * Decodes a configuration that fills an array, as {@link #decode(DirectBuffer, int, int)} does.
   */
  public static Configuration decode(final byte[] bytes) {
    return decode(new UnsafeBuffer(bytes), 0, bytes.length);
  }

  private static Configuration read(final ChangeDecoder change) {
    final List<Member> members = new ArrayList<>();
    final List<Member> removed = new ArrayList<>();
    final int length = change.buffer().capacity();
    require(change.limit() + ChangeDecoder.NodesDecoder.sbeHeaderSize() <= length);
    final ChangeDecoder.NodesDecoder nodes = change.nodes();
    require(nodes.actingBlockLength() >= ChangeDecoder.NodesDecoder.sbeBlockLength());
    for (final ChangeDecoder.NodesDecoder node : nodes) {
      requireText(change, node::addressLength);
      (node.removed() == 0 ? members : removed)
          .add(
              new Member(
                  node.id(),
                  roles(node.roles()),
                  node.slot(),
                  node.address(),
                  node.diskId(),
                  new Predecessor(node.predecessorId(), roles(node.pendingRoles()))));
    }
    final List<Long> revoked = readRevoked(change);
    final int acceptors = (int) members.stream().filter(Member::isAcceptor).count();
    return new Configuration(
        change.number(),
        change.instance(),
        members,
        removed,
        readIntroductions(change),
        new Quorums(acceptors, change.phase1(), change.phase2()),
        new AgreedSettings(
            new LeaseSettings(change.leaseNs(), change.leaseDriftPercent()),
            durability(change.durability()),
            change.maxCommandLength(),
            change.maxValueLength(),
            change.applicationVersion(),
            change.formatVersion(),
            revoked),
        change.highestId(),
        change.requestId());
  }

  private static List<Long> readRevoked(final ChangeDecoder change) {
    final int length = change.buffer().capacity();
    require(change.limit() + ChangeDecoder.RevokedDecoder.sbeHeaderSize() <= length);
    final ChangeDecoder.RevokedDecoder entries = change.revoked();
    require(entries.actingBlockLength() >= ChangeDecoder.RevokedDecoder.sbeBlockLength());
    require(change.limit() + (long) entries.count() * entries.actingBlockLength() <= length);
    final List<Long> revoked = new ArrayList<>();
    entries.forEach(entry -> revoked.add(entry.certificate()));
    return revoked;
  }

  private static List<Introduction> readIntroductions(final ChangeDecoder change) {
    final int length = change.buffer().capacity();
    require(change.limit() + IntroductionsDecoder.sbeHeaderSize() <= length);
    final IntroductionsDecoder entries = change.introductions();
    require(entries.actingBlockLength() >= IntroductionsDecoder.sbeBlockLength());
    final List<Introduction> introductions = new ArrayList<>();
    for (final IntroductionsDecoder entry : entries) {
      requireText(change, entry::addressLength);
      final String address = entry.address();
      requireText(change, entry::signatureLength);
      introductions.add(new Introduction(entry.number(), address, entry.signature()));
    }
    return introductions;
  }

  /** Checks that the next field, which is text of the supplied length, is complete. */
  private static void requireText(final ChangeDecoder change, final IntSupplier length) {
    final int room =
        change.buffer().capacity()
            - change.limit()
            - ChangeDecoder.NodesDecoder.addressHeaderLength();
    require(room >= 0 && length.getAsInt() <= room);
  }

  /** Checks a length explicitly, because Agrona's bounds checks can be disabled. */
  private static void require(final boolean isComplete) {
    if (!isComplete) {
      throw new IllegalArgumentException("a configuration is truncated");
    }
  }

  private static Durability durability(final short level) {
    if (level == Durability.NULL_VAL.value()) {
      throw new IllegalArgumentException("a configuration has no durability level");
    }
    return Durability.get(level);
  }

  private static short bits(final Set<Role> roles) {
    return (short) roles.stream().mapToInt(role -> 1 << ROLES.indexOf(role)).sum();
  }

  private static Set<Role> roles(final int bits) {
    final Set<Role> roles = EnumSet.noneOf(Role.class);
    ROLES.stream().filter(role -> (bits & 1 << ROLES.indexOf(role)) != 0).forEach(roles::add);
    return roles;
  }
}
