package io.synod.net.tls;

import java.security.AlgorithmConstraints;
import java.security.AlgorithmParameters;
import java.security.CryptoPrimitive;
import java.security.Key;
import java.util.Set;

/**
 * Disables the finite-field groups of RFC 7919 in an engine of the JDK. A key exchange in them is
 * slow, and a caller needs no certificate to request one. JDK 17 has no other way to select groups
 * without changing the whole JVM. The JVM's own constraints still apply.
 */
final class NoFiniteFields implements AlgorithmConstraints {
  @Override
  public boolean permits(
      final Set<CryptoPrimitive> uses, final String name, final AlgorithmParameters parameters) {
    return !name.startsWith("ffdhe");
  }

  @Override
  public boolean permits(final Set<CryptoPrimitive> uses, final Key key) {
    return true;
  }

  @Override
  public boolean permits(
      final Set<CryptoPrimitive> uses,
      final String name,
      final Key key,
      final AlgorithmParameters parameters) {
    return permits(uses, name, parameters);
  }
}
