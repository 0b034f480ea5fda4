package io.synod.server.internal.peers.cipher;

import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.spec.AlgorithmParameterSpec;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.CipherSpi;

/** A provider whose AES-GCM is correct, except that it reports no wrong tag. */
@SuppressWarnings("serial")
final class CarelessProvider extends Provider {
  static final String NAME = "Careless";

  CarelessProvider() {
    super(NAME, "1", "ignores tags");
    put("Cipher.AES/GCM/NoPadding", Gcm.class.getName());
  }

  /** Implements only what encrypting and decrypting call. */
  public static final class Gcm extends CipherSpi {
    private Cipher real;

    @Override
    protected void engineInit(
        final int mode,
        final Key key,
        final AlgorithmParameterSpec nonce,
        final SecureRandom random) {
      try {
        real = Cipher.getInstance("AES/GCM/NoPadding", "SunJCE");
        real.init(mode, key, nonce);
      } catch (final GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    protected void engineInit(final int mode, final Key key, final SecureRandom random) {}

    @Override
    protected void engineInit(
        final int mode,
        final Key key,
        final AlgorithmParameters nonce,
        final SecureRandom random) {}

    @Override
    protected int engineDoFinal(
        final byte[] in, final int offset, final int length, final byte[] out, final int at) {
      try {
        return real.doFinal(in, offset, length, out, at);
      } catch (final AEADBadTagException ignored) {
        return length - AesGcm.TAG_LENGTH;
      } catch (final GeneralSecurityException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    protected byte[] engineDoFinal(final byte[] in, final int offset, final int length) {
      return in;
    }

    @Override
    protected byte[] engineUpdate(final byte[] in, final int offset, final int length) {
      return in;
    }

    @Override
    protected int engineUpdate(
        final byte[] in, final int offset, final int length, final byte[] out, final int at) {
      return 0;
    }

    @Override
    protected void engineSetMode(final String mode) {}

    @Override
    protected void engineSetPadding(final String padding) {}

    @Override
    protected int engineGetBlockSize() {
      return AesGcm.TAG_LENGTH;
    }

    @Override
    protected int engineGetOutputSize(final int length) {
      return length;
    }

    @Override
    protected byte[] engineGetIV() {
      return real.getIV();
    }

    @Override
    protected AlgorithmParameters engineGetParameters() {
      return real.getParameters();
    }
  }
}
