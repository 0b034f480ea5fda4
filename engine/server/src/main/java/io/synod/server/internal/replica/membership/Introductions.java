package io.synod.server.internal.replica.membership;

import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.Introduction;
import io.synod.paxos.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * Decides whose word about the membership a node takes. A member's certificate proves only an
 * address, which the cluster may never have listed, or may have removed long ago.
 *
 * <p>A node trusts the members that it lists. It may have missed changes, so the leader signs an
 * {@link Introduction} of each address that a change adds. The node also trusts an address that a
 * trusted member has introduced after the node's own configuration. Any thread may use this class.
 */
public final class Introductions {
  /** Signs with a node's certificate. A signature is valid only in the signer's cluster. */
  public interface Signer {
    /** Returns the signature of a statement, in ASCII. */
    String sign(String statement);

    /** Returns the address in the signer's certificate, or nothing if a signature is not valid. */
    Optional<String> addressOf(String statement, String signature);
  }

  private final Signer signer;
  private final UnaryOperator<Member> locator;

  /**
   * Creates the rules of one node.
   *
   * @param signer null without TLS. Nothing is signed then, and no node shows a certificate.
   * @param locator applies the local address overrides to a member.
   */
  public Introductions(final Signer signer, final UnaryOperator<Member> locator) {
    this.signer = signer;
    this.locator = locator;
  }

  /**
   * Returns the introductions for a change, including those of its new addresses. The oldest are
   * dropped if the change would be too long, but never its own.
   *
   * @throws io.synod.server.common.MembershipChangeException if the change is too long even so, or
   *     if the current configuration does not list the address in this node's certificate.
   */
  public List<Introduction> sign(final Configuration current, final Configuration next) {
    final List<Introduction> kept = new ArrayList<>(next.introductions());
    for (final Member member : next.members()) {
      final String address = member.address();
      if (signer != null
          && current.members().stream().noneMatch(each -> each.address().equals(address))) {
        kept.add(introduce(current, next.number(), address));
      }
    }
    final int maxLength = Math.min(Configuration.MAX_LENGTH, current.agreed().maxValueLength());
    while (ConfigurationCodec.encode(next.withIntroductions(kept)).length > maxLength) {
      if (kept.isEmpty() || kept.get(0).number() == next.number()) {
        throw Rejections.invalid(
            "the configuration would take more than %d bytes: add fewer members at once, or raise"
                + " max.command.length if it is lower",
            maxLength);
      }
      kept.remove(0);
    }
    return kept;
  }

  /**
   * Returns true if a node may believe the holder of a member's certificate.
   *
   * @param view the membership as that node knows it.
   * @param address the address in the certificate.
   * @param offered the introductions that the holder has shown, the newest last.
   */
  boolean isTrusted(
      final MembershipWatch.View view, final String address, final List<Introduction> offered) {
    final Set<String> trusted = addressesOf(view.listed());
    for (final Introduction each : offered) {
      // An earlier introduction is void, because the node knows what has become of its address.
      if (!trusted.contains(address)
          && each.number() > view.confirmed().number()
          && signerOf(each).filter(trusted::contains).isPresent()) {
        trusted.add(each.address());
      }
    }
    return trusted.contains(address);
  }

  /** A node that misses the change would not trust a leader that has not followed its own move. */
  private Introduction introduce(
      final Configuration current, final int number, final String address) {
    final Introduction introduction =
        new Introduction(number, address, signer.sign(statement(number, address)));
    final Optional<String> own = signerOf(introduction);
    if (own.isPresent() && !addressesOf(current.members()).contains(own.get())) {
      throw Rejections.notReady(
          "the leader still runs as %s, which is no longer its address: restart it at its new"
              + " address, or list the present one in its address.overrides",
          own.get());
    }
    return introduction;
  }

  private Set<String> addressesOf(final List<Member> members) {
    final Set<String> addresses = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (final Member member : members) {
      addresses.add(member.address());
      addresses.add(locator.apply(member).address());
    }
    return addresses;
  }

  private Optional<String> signerOf(final Introduction introduction) {
    return signer.addressOf(
        statement(introduction.number(), introduction.address()), introduction.signature());
  }

  /** Returns the text that the signature of an introduction covers. */
  public static String statement(final int number, final String address) {
    return "configuration " + number + " lists " + address;
  }
}
