package io.synod.cli.internal.init;

import io.synod.cli.internal.UserException;
import io.synod.client.internal.protocol.Endpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A new certificate authority (CA) that issues the TLS certificates of one cluster's admin APIs.
 *
 * <p>Java has no public API that creates a certificate, so this class runs the JRE's {@code
 * keytool} on a temporary key store, and converts the results to PEM.
 */
final class CertificateAuthority implements AutoCloseable {
  /** The validity of the CA's own certificate. No certificate that it issues may last longer. */
  static final int VALIDITY_DAYS = 3650;

  private static final String ALIAS = "ca";

  /** This is no secret. The mode of the enclosing directory protects the key store. */
  private static final String PASSWORD = "temporary";

  private final Path store;
  private final Credential own;

  /** A certificate and its unencrypted PKCS #8 key, both in PEM. */
  record Credential(String certificate, String key) {}

  /** Creates a CA, whose key store stays in the directory until {@link #close}. */
  CertificateAuthority(final PrivateDirectory directory, final long clusterId)
      throws IOException, InterruptedException {
    store = directory.path().resolve("keystore.p12");
    own =
        generate(
            ALIAS,
            VALIDITY_DAYS,
            List.of(
                "-dname", "CN=Synod cluster " + clusterId + " CA",
                "-ext", "BasicConstraints:critical=ca:true,pathlen:0",
                "-ext", "KeyUsage:critical=keyCertSign,cRLSign"));
  }

  Credential own() {
    return own;
  }

  /** Issues a certificate for a node's host, and for loopback, which an SSH tunnel uses. */
  Credential issue(final int nodeId, final Endpoint address, final int days)
      throws IOException, InterruptedException {
    final String host = address.host().replaceAll("[\\[\\]]", "");
    final String names =
        Stream.of((address.isNumeric() ? "ip:" : "dns:") + host, "dns:localhost", "ip:127.0.0.1")
            .distinct()
            .collect(Collectors.joining(","));
    return generate(
        "node-" + nodeId,
        days,
        List.of(
            "-signer",
            ALIAS,
            "-dname",
            "CN=Synod node " + nodeId,
            "-ext",
            "SubjectAlternativeName=" + names,
            "-ext",
            "KeyUsage:critical=digitalSignature",
            "-ext",
            "ExtendedKeyUsage=serverAuth"));
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(store);
  }

  private Credential generate(final String alias, final int days, final List<String> options)
      throws IOException, InterruptedException {
    final List<String> arguments = new ArrayList<>(options);
    arguments.addAll(List.of("-genkeypair", "-keyalg", "EC", "-groupname", "secp256r1"));
    arguments.addAll(List.of("-alias", alias, "-keystore", store.toString()));
    arguments.addAll(List.of("-storetype", "PKCS12", "-storepass", PASSWORD));
    // The validity starts a day early, so that a host whose clock is behind accepts it.
    arguments.addAll(List.of("-startdate", "-1d", "-validity", Integer.toString(days + 1)));
    keytool(alias, arguments);
    try {
      final KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
      return new Credential(
          pem("CERTIFICATE", keys.getCertificate(alias).getEncoded()),
          pem("PRIVATE KEY", keys.getKey(alias, PASSWORD.toCharArray()).getEncoded()));
    } catch (final GeneralSecurityException e) {
      throw new UserException("the key of " + alias + " cannot be read: " + e.getMessage(), e);
    }
  }

  private static void keytool(final String alias, final List<String> arguments)
      throws IOException, InterruptedException {
    final Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
    if (!Files.isExecutable(keytool)) {
      throw new UserException(
          keytool + " is missing, but creates the certificates: set JAVA_HOME to a complete JRE");
    }
    final List<String> command = new ArrayList<>(List.of(keytool.toString()));
    // Deriving a key from a password that protects nothing would take most of the time.
    command.add("-J-Dkeystore.pkcs12.keyPbeIterationCount=1");
    command.add("-J-Dkeystore.pkcs12.certPbeIterationCount=1");
    command.add("-J-Dkeystore.pkcs12.macIterationCount=1");
    command.add("-J-XX:TieredStopAtLevel=1");
    command.addAll(arguments);
    final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      process.getOutputStream().close();
      final byte[] output = process.getInputStream().readAllBytes();
      if (process.waitFor() != 0) {
        final String reason =
            new String(output, StandardCharsets.UTF_8).lines().reduce("", (first, last) -> last);
        throw new UserException(
            "the certificate of " + alias + " cannot be created; check --hosts: " + reason);
      }
    } finally {
      process.destroyForcibly();
    }
  }

  private static String pem(final String label, final byte[] der) {
    final String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
  }
}
