package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.JvmSetup;
import io.synod.cli.Synod;
import io.synod.test.ChildJvm;
import io.synod.test.TestPorts;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The {@code synod} command adapts the JVM to hosts on which an embedded node needs flags. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JvmSetupTest {
  @TempDir private Path directory;

  @Test
  @Tag("slow")
  void shouldRunANodeQuietlyWithOtherDigitsAndWithoutATemporaryDirectory() throws Exception {
    assertNodeStartsQuietly(
        null, "-Duser.language=ar", "-Duser.country=EG", "-Djava.io.tmpdir=/proc");
  }

  @Test
  @Tag("slow")
  void shouldRunANodeIfOnlyTheDataVolumeAllowsExecution() throws Exception {
    assertNodeStartsQuietly(
        "mkdir tmp && for d in tmp /var/tmp /dev/shm; do mount -t tmpfs -o noexec x $d; done"
            + " && mount -t tmpfs -o ro app /mnt && cd /mnt",
        "-Djava.io.tmpdir=" + directory.resolve("tmp"));
  }

  @Test
  void shouldShortenTheDnsCacheUnlessTheUserHasSetIt() throws Exception {
    assertEquals("1 1", dnsCache());
    assertEquals("null 10", dnsCache("-Dsun.net.inetaddr.ttl=60"));
  }

  private String dnsCache(final String... options) throws Exception {
    final String output =
        ChildJvm.run(ChildJvm.command(List.of(options), DnsCache.class), directory);
    return output.substring(output.lastIndexOf('\n') + 1);
  }

  private void assertNodeStartsQuietly(final String mounts, final String... options)
      throws Exception {
    final String endpoint = TestPorts.endpoint();
    final Path settings =
        Files.write(
            directory.resolve("node.properties"),
            List.of(
                "cluster.id=7",
                "node.id=1",
                "members=1=" + endpoint,
                "bootstrap=true",
                "data.dir=" + directory.resolve("data")));
    final List<String> command =
        ChildJvm.withMounts(
            mounts,
            ChildJvm.command(
                List.of(options), Synod.class, "node", "--application=echo", settings.toString()));
    final Process node =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    try (BufferedReader reader = node.inputReader(StandardCharsets.UTF_8)) {
      final StringBuilder output = new StringBuilder();
      String line = reader.readLine();
      while (line != null && !line.contains(endpoint)) {
        output.append(line).append('\n');
        line = reader.readLine();
      }
      assertTrue(line != null && line.contains("node 1"), output + "\n" + line);
      assertEquals(-1, output.indexOf("hronicle"), output::toString);
    } finally {
      node.destroy();
      node.waitFor();
    }
  }

  static final class DnsCache {
    private DnsCache() {}

    public static void main(final String[] arguments) {
      JvmSetup.apply();
      System.out.print(
          Security.getProperty("networkaddress.cache.ttl")
              + " "
              + Security.getProperty("networkaddress.cache.negative.ttl"));
    }
  }
}
