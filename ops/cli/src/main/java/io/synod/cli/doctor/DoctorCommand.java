package io.synod.cli.doctor;

import static io.synod.cli.Table.left;

import io.synod.api.Durability;
import io.synod.cli.FileProblem;
import io.synod.cli.Json;
import io.synod.cli.SettingsSources;
import io.synod.cli.Table;
import io.synod.cli.UserException;
import io.synod.net.tls.OpenSsl;
import io.synod.server.common.IdleStrategyType;
import io.synod.server.internal.config.DataVolume;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.runtime.HostLimits;
import io.synod.server.internal.storage.datadir.JournalException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code synod doctor}: checks a host for steady low latency, and explains each change that it
 * recommends.
 */
@Command(
    name = "doctor",
    description = {
      "Checks this host's configuration for low latency, and recommends changes.",
      "It changes nothing. The exit code is 1 if it recommends a change."
    })
public final class DoctorCommand implements Callable<Integer> {
  private static final int TO_CHANGE = 1;
  private static final long SPIN_NS = TimeUnit.SECONDS.toNanos(1);
  private static final Path ROOT = Path.of("/");
  private static final Path SHARED_MEMORY = Path.of("/dev/shm");

  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "DIR",
      arity = "0..1",
      description = "A directory on the disk that will hold the data (default: the current one).")
  private Path directory;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Also check this settings file against the host. DIR then defaults to its data.dir.")
  private Path config;

  @Option(names = "--json", description = "Print the findings as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    final SystemFiles files = new SystemFiles(ROOT);
    if (config == null && directory == null) {
      config = SettingsSources.installed();
    }
    final NodeConfig node = config == null ? null : load();
    if (directory == null) {
      directory = HostLimits.nearestExisting(node == null ? Path.of("") : node.dataDirectory());
    }
    if (!Files.isDirectory(directory) || !Files.isWritable(directory)) {
      throw new UserException(
          "not a writable directory: " + directory + "; name one on the disk to check");
    }
    final int cores = files.cores(Runtime.getRuntime().availableProcessors());
    final HostChecks system = new HostChecks(files, cores);
    final List<Finding> findings = new ArrayList<>(system.findings());
    if (node != null) {
      findings.addAll(new NodeChecks(node, files, cores, NodeChecks.Card.of(node)).findings());
    }
    findings.add(sharedMemory());
    if (node == null || node.tls() != null) {
      findings.add(cryptography());
    }
    final long interrupts = system.interrupts();
    findings.add(HostProbes.pauses(SPIN_NS));
    findings.add(HostChecks.interrupts(system.interrupts() - interrupts));
    findings.add(fileSystem(directory.toAbsolutePath()));
    if (node != null) {
      findings.add(HostChecks.volume(DataVolume.of(directory), node));
    }
    findings.add(HostProbes.fsyncs(directory.toAbsolutePath()));
    if (node != null) {
      findings.replaceAll(each -> adjustForSettings(each, node));
    }
    final PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.print(Json.text(Map.of("findings", findings)));
    } else {
      print(findings, out);
    }
    return isAnyToChange(findings) ? TO_CHANGE : 0;
  }

  /** Clears a finding that does not matter with this node's settings. */
  private static Finding adjustForSettings(final Finding finding, final NodeConfig node) {
    final boolean isIrrelevant =
        (finding.subject().equals(HostChecks.CORES)
                && node.idleStrategy() != IdleStrategyType.BUSY_SPIN)
            || (finding.subject().equals(HostProbes.DISK)
                && node.durability() != Durability.DURABLE);
    return isIrrelevant ? Finding.good(finding.subject(), finding.found()) : finding;
  }

  private NodeConfig load() {
    FileProblem.checkReadable("--config", config);
    try {
      return SettingsSources.ofNode(config);
    } catch (final IllegalArgumentException | JournalException e) {
      throw new UserException("--config=" + config + ": " + e.getMessage(), e);
    }
  }

  /** The journal is memory-mapped, and the size of its pages depends on the file system. */
  private static Finding fileSystem(final Path directory) {
    try {
      final String type = Files.getFileStore(directory).type();
      return HostChecks.fileSystem(type, System.getProperty("os.version"));
    } catch (final IOException e) {
      return Finding.unknown("file system", FileProblem.describe(e));
    }
  }

  static void print(final List<Finding> findings, final PrintWriter out) {
    final Table table = new Table(left("", 6), left("", 24), left("", 0));
    for (final Finding finding : findings) {
      table.row(finding.verdict(), finding.subject(), finding.found());
      if (!finding.advice().isEmpty()) {
        table.row("", "", "-> " + finding.advice());
      }
    }
    out.print(table);
    if (!isAnyToChange(findings)) {
      out.println("nothing to change");
    }
  }

  private static boolean isAnyToChange(final List<Finding> findings) {
    return findings.stream().anyMatch(each -> each.verdict() == Finding.Verdict.CHANGE);
  }

  private static Finding cryptography() {
    try {
      return Finding.good("cryptography", OpenSsl.Loader.load().OpenSSL_version(0));
    } catch (final SSLException e) {
      return Finding.of("cryptography", false, "the JDK's, which is slower", e.getMessage());
    }
  }

  private static Finding sharedMemory() {
    try {
      final FileStore store = Files.getFileStore(SHARED_MEMORY);
      return HostChecks.sharedMemory(store.type(), store.getUsableSpace());
    } catch (final IOException ex) {
      return HostChecks.sharedMemory("", 0);
    }
  }
}
