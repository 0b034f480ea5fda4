package io.synod.simulator.internal.node;

import io.synod.server.internal.replica.membership.Introductions;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Signs without cryptography, because no simulated party forges another's signature.
 *
 * @param address the address that the signer's certificate names now.
 */
public record SimulatedSigner(Supplier<String> address) implements Introductions.Signer {
  @Override
  public String sign(final String statement) {
    return address.get() + "/" + statement.hashCode();
  }

  @Override
  public Optional<String> addressOf(final String statement, final String signature) {
    final String suffix = "/" + statement.hashCode();
    return signature.endsWith(suffix)
        ? Optional.of(signature.substring(0, signature.length() - suffix.length()))
        : Optional.empty();
  }
}
