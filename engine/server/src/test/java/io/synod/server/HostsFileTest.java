package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.Endpoint;
import io.synod.net.socket.HostLookup;
import io.synod.server.internal.config.HostNames;
import io.synod.test.ChildJvm;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses the JVM's own resolver and cache, in a process that reads its names from a file. */
@Tag("slow")
@Tag("essential")
class HostsFileTest {
  /** Below the JVM's default cache times, and above the shortened ones. */
  private static final long CACHE_EXPIRY_MS = 2_000;

  @Test
  void shouldAcceptUnderscoresAndSeeChangedNames(@TempDir final Path directory) throws Exception {
    final Path hosts = Files.createFile(directory.resolve("hosts"));
    final String mount = "mount --bind " + hosts + " /etc/hosts";
    final String output =
        ChildJvm.run(
            ChildJvm.withMounts(
                mount, ChildJvm.command(List.of(), HostsFileTest.class, hosts.toString())),
            directory);

    assertTrue(output.contains("done"), output);
  }

  /** Runs with the JVM's default cache of names. */
  public static void main(final String[] args) throws Exception {
    final Path hosts = Path.of(args[0]);
    Files.writeString(hosts, "127.0.0.1 stack_1\n127.0.0.2 stack_2\n");
    final NodeContext context =
        new NodeContext()
            .clusterId(1)
            .nodeId(1)
            .members("1=stack_1:9000,2=stack_2:9000,3=stack_3:9000")
            .dataDirectory(hosts.resolveSibling("data"))
            .conclude();
    assertEquals("127.0.0.1:9000", context.config().bindAddress().toString());
    assertEquals(
        "http://127.0.0.2:9000/v1/status",
        HostLookup.httpUri(Endpoint.parse("stack_2:9000"), "/v1/status").toString());
    assertEquals("unknown", resolve("stack_3"));

    Files.writeString(hosts, "127.0.0.22 stack_2\n127.0.0.3 stack_3\n");
    Thread.sleep(CACHE_EXPIRY_MS);
    assertEquals("127.0.0.22", resolve("stack_2"));
    assertEquals("127.0.0.3", resolve("stack_3"));
    assertEquals("127.0.0.22", HostLookup.httpUri(Endpoint.parse("stack_2:9000"), "/").getHost());
    System.out.println("done");
  }

  private static String resolve(final String host) {
    try {
      return HostNames.format(HostNames.SYSTEM.resolve(host).get(0));
    } catch (final UnknownHostException e) {
      return "unknown";
    }
  }
}
