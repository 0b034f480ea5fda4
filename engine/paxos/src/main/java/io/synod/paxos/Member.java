package io.synod.paxos;

import java.util.EnumSet;
import java.util.Set;

/**
 * A node in a {@link Configuration}.
 *
 * @param id the node id, from 1 to 65535. It is never given to another node.
 * @param roles a server has all three roles, a witness is only an acceptor, and an observer is only
 *     a learner. A node without a role only stores the log, as a witness does before its promotion.
 * @param slot selects the port on which other nodes receive from this one, from 0 to 31. A member
 *     keeps its slot for life.
 * @param address the advertised {@code host:port} in ASCII, which the protocol does not interpret.
 * @param diskId identifies the data directory with which the member may vote and lead, or is {@link
 *     #BOOTSTRAP_DISK}.
 * @param predecessor the node that this one replaces, or {@link Predecessor#NONE}.
 */
public record Member(
    int id, Set<Role> roles, int slot, String address, long diskId, Predecessor predecessor) {
  /** Stands for any data directory that was created by the bootstrap of the cluster. */
  public static final long BOOTSTRAP_DISK = 0;

  /** The highest node id. */
  public static final int MAX_ID = 0xFFFF;

  /** The maximum length of an address: a DNS name, a colon and a port. */
  public static final int MAX_ADDRESS_LENGTH = 259;

  /**
   * Validates the member and copies its roles.
   *
   * @throws IllegalArgumentException if a component is out of range.
   */
  public Member {
    if (id < 1 || id > MAX_ID) {
      throw new IllegalArgumentException("a node id must be from 1 to 65535: id=" + id);
    }
    if (slot < 0 || slot >= Configuration.MAX_MEMBERS) {
      throw new IllegalArgumentException("a slot must be from 0 to 31: slot=" + slot);
    }
    if (address.length() > MAX_ADDRESS_LENGTH
        || !address.chars().allMatch(c -> c > ' ' && c <= '~')) {
      throw new IllegalArgumentException(
          "the address of node "
              + id
              + " must be at most "
              + MAX_ADDRESS_LENGTH
              + " printable ASCII characters");
    }
    roles = Set.copyOf(roles);
  }

  /** Creates a member that replaces no other. */
  public Member(
      final int id,
      final Set<Role> roles,
      final int slot,
      final String address,
      final long diskId) {
    this(id, roles, slot, address, diskId, Predecessor.NONE);
  }

  /** Creates a member in slot 0 that has no address and was created by the bootstrap. */
  public Member(final int id, final Set<Role> roles) {
    this(id, roles, 0, "", BOOTSTRAP_DISK);
  }

  /** Returns a member with all three roles. */
  public static Member server(final int id) {
    return new Member(id, EnumSet.allOf(Role.class));
  }

  public Member withRoles(final Set<Role> value) {
    return new Member(id, value, slot, address, diskId, predecessor);
  }

  public Member withSlot(final int value) {
    return new Member(id, roles, value, address, diskId, predecessor);
  }

  public Member withAddress(final String value) {
    return new Member(id, roles, slot, value, diskId, predecessor);
  }

  public Member withDiskId(final long value) {
    return new Member(id, roles, slot, address, value, predecessor);
  }

  public Member withPredecessor(final Predecessor value) {
    return new Member(id, roles, slot, address, diskId, value);
  }

  /** Returns true if the node has all three roles. */
  public boolean isServer() {
    return isProposer() && isAcceptor() && isLearner();
  }

  /** Returns true if the node promises and votes, as servers and witnesses do. */
  public boolean isAcceptor() {
    return roles.contains(Role.ACCEPTOR);
  }

  /** Returns true if the node may lead, as servers do. */
  public boolean isProposer() {
    return roles.contains(Role.PROPOSER);
  }

  /** Returns true if the node applies chosen values, as servers and observers do. */
  public boolean isLearner() {
    return roles.contains(Role.LEARNER);
  }

  /** Returns true if the member votes or may lead, and so must never forget its promises. */
  public boolean takesPart() {
    return isAcceptor() || isProposer();
  }

  /** Returns true if the member applies the log, but neither votes nor leads. */
  public boolean isObserver() {
    return isLearner() && !isAcceptor() && !isProposer();
  }
}
