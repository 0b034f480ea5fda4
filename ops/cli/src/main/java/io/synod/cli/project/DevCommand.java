package io.synod.cli.project;

import io.synod.cli.ApplicationOptions;
import io.synod.cli.Arguments;
import io.synod.cli.FileProblem;
import io.synod.cli.Table;
import io.synod.cli.Termination;
import io.synod.cli.UserException;
import io.synod.server.internal.config.EnvironmentSettings;
import io.synod.server.internal.config.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code synod dev}: builds a project, and runs it on three local nodes. */
@Command(
    name = "dev",
    description = {
      "Builds a project and runs it on three local nodes with the console, until Ctrl-C.",
      "The nodes listen on 127.0.0.1 without TLS, and keep their files in DIR/target/cluster."
          + " Each run deletes the data of the previous one, unless --keep is given. A node that"
          + " is killed starts again after "
          + DevCluster.RESTART_DELAY_S
          + " seconds.",
      "With --class-path, nothing is built, and DIR need not be a Maven project."
    })
public final class DevCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "DIR",
      defaultValue = ".",
      description = "The project (default: the current directory).")
  private Path project;

  @Mixin private ApplicationOptions applications;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "The first port of node 1. Those of the other nodes are 100 and 200 higher (default:"
              + " ${DEFAULT-VALUE}).")
  private int port = 9000;

  @Option(names = "--keep", description = "Continue with the data of the previous run.")
  private boolean keepsData;

  @Option(
      names = "--set",
      paramLabel = "name=value",
      description = "Gives every node a setting. May be repeated.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Override
  public Integer call() throws Exception {
    Arguments.checkRange(spec, "--port", port, 1, DevCluster.MAX_PORT);
    DevDirectory.RESERVED.forEach(this::checkNotGiven);
    if (!applications.hasClassPath() && !Files.isRegularFile(project.resolve("pom.xml"))) {
      throw new UserException(
          project.toAbsolutePath().normalize()
              + " has no pom.xml: name a project from synod new, or the application's jars with"
              + " --class-path");
    }
    return Termination.guard(this::run);
  }

  private void checkNotGiven(final Setting<?> setting) {
    Arguments.check(
        spec,
        settings.keySet().stream().map(String::strip).noneMatch(setting.name()::equals),
        "--set cannot give "
            + setting.name()
            + ": use synod init and synod node for such a cluster");
    // The nodes inherit the environment, which overrides their files.
    final String variable = EnvironmentSettings.variableOf(setting);
    if (!System.getenv().getOrDefault(variable, "").isBlank()) {
      throw new UserException(
          variable + " would override the nodes' own " + setting.name() + ": unset it");
    }
  }

  private int run() {
    final PrintWriter out = spec.commandLine().getOut();
    try (DevDirectory directory = new DevDirectory(project);
        DevCluster cluster = new DevCluster(directory, port, out)) {
      final List<String> options = new ArrayList<>(applications.arguments());
      if (!applications.hasClassPath()) {
        out.println("Building the project. The first build also downloads its libraries.");
        options.add("--class-path=" + directory.copyApplication(MavenBuild.jarOf(project)));
      }
      settings.forEach((name, value) -> options.add("--set=" + name + "=" + value));
      if (!keepsData) {
        directory.deleteData();
      }
      cluster.start(options);
      out.println("Three nodes are running. Ctrl-C stops them.");
      final Table table = Table.labelled(10);
      table.row("console", cluster.console());
      table.row("token", directory.adminToken() + ", for the console's buttons");
      table.row("clients", directory.path() + ", for ClientContext.load");
      table.row("logs", directory.path().resolve("node-*.log").toString());
      out.print(table.toString().indent(2));
      out.flush();
      cluster.supervise();
    } catch (final InterruptedException e) {
      out.println("The nodes have stopped.");
    } catch (final IOException e) {
      throw new UserException(
          project.resolve("target")
              + " cannot be used: "
              + FileProblem.describe(e)
              + "; check its permissions and its disk",
          e);
    }
    return 0;
  }
}
