package io.synod.examples.exchange.fix;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.client.ClientContext;
import io.synod.examples.exchange.codec.Flag;
import io.synod.net.tls.Pem;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.util.List;
import java.util.Set;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import quickfix.ConfigError;
import quickfix.SessionID;
import quickfix.SessionSettings;

/** In the texts of this test, a bar ends a line. */
class GatewaySettingsTest {
  private static final String PLAIN = "[session]|TargetCompID=ann|Password=a|CancelOnDisconnect=Y|";

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\uFEFF" + PLAIN,
        "; Ann|# L'Haÿ|" + PLAIN,
        "[session]|TargetCompID=ann|Password=a|; until Friday|CancelOnDisconnect=Y",
        "[SESSION] # Ann\r|\tTargetCompID = ann\r|\r|Password = a \r|CancelOnDisconnect\t=\tY\r|",
        "[ Session ]|TargetCompID=ann # desk 1|Password=a|CancelOnDisconnect=Y\u00a0; for now",
        "CancelOnDisconnect=Y|[session]|TargetCompID=ann|Password=a",
        "[session]|TargetCompID=ann|Password=a|[default]|CancelOnDisconnect=Y",
        "[default]|CancelOnDisconnect=N|" + PLAIN + "CancelOnDisconnect=Y"
      })
  void shouldReadAFileAsPeopleSaveIt(final String text) throws Exception {
    final SessionOptions options = options(text);

    assertEquals(Flag.YES, options.cancelOnDisconnect());
    assertEquals(options(PLAIN), options);
  }

  @Test
  void shouldReadAnIdentityThatHasAByteOrderMark() throws Exception {
    // Any certificate will do, so the test takes one that the JDK trusts.
    final TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init((KeyStore) null);
    final String pem =
        Pem.text(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()[0]);
    Files.writeString(directory.resolve("tls.crt"), "\uFEFF" + pem);

    assertEquals(directory, options(PLAIN + "Identity=" + directory).identity());
  }

  @Test
  void shouldKeepEveryCharacterOfAPassword() throws Exception {
    assertEquals(
        "a #b ;c=[ÿ]", options("[session]|TargetCompID=a|Password=a #b ;c=[ÿ]").password());
    assertEquals(
        System.getProperty("java.version"),
        options("[session]|TargetCompID=a|Password=${java.version}").password());
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      value = {
        "CancelOnDisconect=Y => line 5: the gateway has no setting CancelOnDisconect",
        "cancelOnDisconnect=Y => did you mean CancelOnDisconnect?",
        "[default]|socketUseSSL=Y => line 6: the gateway has no setting socketUseSSL",
        "SocketConnectPort=9000 => no setting SocketConnectPort",
        "CancelOnDisconnect=N => line 5: CancelOnDisconnect is set twice",
        "TargetCompID=bob => add the missing [session]",
        "[session]|TargetCompID=ann => line 5: the session ann is described twice",
        "[sesion]|TargetCompID=bob => line 5: there is no section [sesion]",
        "[session]|Password=b => line 5: this session has no TargetCompID",
        "[session => line 5: a line must be",
        "// a comment => line 5: a line must be",
        "Password: sesame=1 => line 5: a line must be",
        "CheckLatency=no => CheckLatency must be Y or N",
        "MaxLatency=2m => MaxLatency must be a whole number",
        "SocketAcceptPort=98800 => SocketAcceptPort must be 0 to 65535",
        "ConnectionType=initiator => ConnectionType must be acceptor",
        "AllowedRemoteAddresses=::1/128 => AllowedRemoteAddresses has '::1/128'",
        "NeedClientAuth=yes => NeedClientAuth must be Y or N",
        "NeedClientAuth=Y => needs SocketUseSSL=Y",
        "SocketUseSSL=Y => needs SocketKeyStore",
        "SocketUseSSL=Y|SocketKeyStore=absent => SocketKeyStore=absent cannot be read",
        "SocketUseSSL=Y|SocketKeyStore=FILE|NeedClientAuth=Y => needs SocketTrustStore",
        "SocketAcceptAddress=0.0.0.0 => set TlsRequired=N",
        "[default]|SocketAcceptAddress=:: => set SocketUseSSL=Y",
        "SocketAcceptAddress=0.0.0.0|TlsRequired=false => TlsRequired must be Y or N"
      })
  @Tag("thorough")
  void shouldRefuseWhatItDoesNotUnderstand(final String lines, final String expected) {
    final String message =
        assertThrows(IllegalArgumentException.class, () -> start(load(PLAIN + lines, UTF_8)))
            .getMessage();

    assertTrue(message.contains(expected), message);
    assertFalse(message.contains("sesame"), message);
  }

  @Test
  void shouldRefuseAnUnknownKeyFromTheCommandLine() {
    assertThrows(
        IllegalArgumentException.class, () -> new GatewaySettings().set("CancelOnDisconect", "Y"));
  }

  @Test
  void shouldNameTheEncodingThatItNeeds() {
    for (final Charset charset : List.of(ISO_8859_1, UTF_16, UTF_16LE)) {
      final String text = charset.equals(ISO_8859_1) ? "# Zürich|" + PLAIN : PLAIN;
      final String message =
          assertThrows(IllegalArgumentException.class, () -> load(text, charset)).getMessage();
      assertTrue(message.endsWith("as UTF-8"), message);
    }
  }

  @Test
  void shouldStartWithTheUsualSettingsOfAnAcceptor() throws IOException {
    final GatewaySettings settings =
        load(
            "[DEFAULT]|ConnectionType=acceptor|BeginString=FIX.4.4|StartTime=00:00:00|"
                + "FileStorePath=store|SocketKeepAlive=Y|DataDictionary=FIX44.xml|MaxLatency=30|"
                + PLAIN
                + "SocketLinger=1|Description=Ann|[default]|SenderCompID=VENUE",
            UTF_8);

    assertTrue(start(settings).contains("SenderCompID=ann\nTargetCompID=VENUE\n"));
    assertEquals(Set.of("FileStorePath", "SocketLinger", "StartTime"), settings.unusedKeys());
  }

  @Test
  void shouldAllowEveryListedAddress() throws Exception {
    final SessionSettings settings =
        load(PLAIN + "AllowedRemoteAddresses=127.0.0.1, 127.0.0.2", UTF_8).sessionSettings();
    final String list =
        settings.getString(settings.sectionIterator().next(), "AllowedRemoteAddresses");

    assertEquals(2, SessionSettings.parseRemoteAddresses(list).size());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SocketAcceptAddress=localhost",
        "SocketAcceptAddress=::1",
        "SocketAcceptAddress=0.0.0.0|TlsRequired=N",
        "SocketAcceptAddress=0.0.0.0|SocketUseSSL=Y|SocketKeyStore=FILE"
      })
  void shouldAcceptAnAddressThatIsProtectedOrChosen(final String lines) throws Exception {
    assertEquals(options(PLAIN), options(PLAIN + lines));
  }

  private SessionOptions options(final String text) throws IOException, ConfigError {
    final SessionSettings settings = load(text, UTF_8).sessionSettings();
    final SessionID id = settings.sectionIterator().next();
    assertEquals(1, settings.size());
    return SessionOptions.of(settings, id);
  }

  /** Returns the settings for a client. Nobody logs on, so the gateway needs no cluster. */
  private String start(final GatewaySettings settings) throws IOException {
    final String node = TestPorts.endpoint();
    try (FixGateway gateway =
        FixGateway.start(
            settings.set(GatewaySettings.PORT, 0),
            directory.resolve("store"),
            () -> new ClientContext().clusterId(1).ingressEndpoints(node))) {
      return gateway.clientSettings();
    }
  }

  private GatewaySettings load(final String text, final Charset charset) throws IOException {
    final Path file = directory.resolve("sessions.cfg");
    Files.writeString(file, text.replace('|', '\n').replace("FILE", file.toString()), charset);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    return GatewaySettings.load(file);
  }
}
