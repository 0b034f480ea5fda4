package io.synod.server.internal.replica.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.tls.Identity;
import io.synod.net.tls.TlsContext;
import io.synod.paxos.AgreedSettings;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.Introduction;
import io.synod.paxos.Member;
import io.synod.paxos.Quorums;
import io.synod.pki.TemporaryAuthority;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.internal.node.startup.CertificateSigner;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single member moves from port to port, and signs each move with real certificates. */
class IntroductionsTest {
  private static final long CLUSTER_ID = 7;
  private static final long HISTORY = 1;
  private static final Configuration FIRST = new Configuration(1, at(1), Quorums.majority(1));

  private Path directory;
  private TemporaryAuthority authority;

  @BeforeEach
  void createAuthority(@TempDir final Path temporary) {
    directory = temporary;
    authority = new TemporaryAuthority(directory.resolve("own"), CLUSTER_ID);
  }

  @Test
  void shouldTrustAChainOfIntroductions() {
    final Configuration third = move(move(FIRST, 2), 3);

    assertEquals(third, ConfigurationCodec.decode(ConfigurationCodec.encode(third)));
    assertTrue(trusts(FIRST, 3, third.introductions()));
    assertFalse(trusts(FIRST, 3, third.introductions().subList(1, 2)));
    assertFalse(trusts(FIRST, 4, third.introductions()));
  }

  @Test
  void shouldTrustAFormerAddressOnlyAfterItIsIntroducedAgain() {
    final Configuration third = move(move(FIRST, 2), 3);

    assertFalse(trusts(third, 2, third.introductions()));
    assertTrue(trusts(third, 2, move(third, 2).introductions()));
  }

  @Test
  void shouldRefuseASignatureForAnotherStatementHistoryOrAuthority() {
    final String statement = Introductions.statement(2, address(2));
    final TemporaryAuthority other = new TemporaryAuthority(directory.resolve("other"), CLUSTER_ID);
    for (final String signature :
        List.of(
            signer(authority, 1, HISTORY).sign(Introductions.statement(2, address(3))),
            signer(authority, 1, HISTORY).sign(Introductions.statement(1, address(2))),
            signer(authority, 1, HISTORY + 1).sign(statement),
            signer(other, 1, HISTORY).sign(statement),
            "",
            "AAAA.AAAA",
            "?.?")) {
      assertFalse(trusts(FIRST, 2, List.of(new Introduction(2, address(2), signature))));
    }
  }

  /** A node that knows the second configuration would trust neither the signer nor port 3. */
  @Test
  void shouldNotSignWithTheCertificateOfAFormerAddress() {
    final Configuration second = move(FIRST, 2);
    final Configuration third = second.next(9, at(3), second.quorums(), second.agreed(), 0);

    assertTrue(
        assertThrows(
                MembershipChangeException.class, () -> introductionsOf(FIRST).sign(second, third))
            .getMessage()
            .contains("still runs as host:1"));
    final Introductions overridden =
        new Introductions(signer(authority, 1, HISTORY), member -> member.withAddress(address(1)));
    assertEquals(2, overridden.sign(second, third).size());
  }

  @Test
  void shouldDropOnlyEarlierIntroductionsForLackOfRoom() {
    final int length = ConfigurationCodec.encode(move(FIRST, 2)).length;
    final Configuration third = move(move(withRoom(length + 100), 2), 3);
    assertEquals(List.of(3), third.introductions().stream().map(Introduction::number).toList());

    assertTrue(
        assertThrows(MembershipChangeException.class, () -> move(withRoom(length - 100), 2))
            .getMessage()
            .contains("max.command.length"));
  }

  private Configuration move(final Configuration current, final int port) {
    final Configuration next =
        current.next(current.instance() + 2, at(port), current.quorums(), current.agreed(), 0);
    return next.withIntroductions(introductionsOf(current).sign(current, next));
  }

  private boolean trusts(
      final Configuration known, final int port, final List<Introduction> offered) {
    final MembershipWatch.View view = new MembershipWatch.View(known, known, known, true, false);
    return introductionsOf(known).isTrusted(view, address(port), offered);
  }

  private Introductions introductionsOf(final Configuration known) {
    final int port = Integer.parseInt(known.member(1).address().substring("host:".length()));
    return new Introductions(signer(authority, port, HISTORY), member -> member);
  }

  private static CertificateSigner signer(
      final TemporaryAuthority issuer, final int port, final long historyId) {
    final Path files = issuer.directory(Identity.Role.MEMBER, address(port));
    return new CertificateSigner(TlsContext.of(files), () -> historyId);
  }

  private static Configuration withRoom(final int length) {
    return FIRST.withAgreedSettings(AgreedSettings.DEFAULT.withLengths(1, length));
  }

  private static List<Member> at(final int port) {
    return List.of(Member.server(1).withAddress(address(port)));
  }

  private static String address(final int port) {
    return "host:" + port;
  }
}
