package io.synod.cli;

import io.synod.api.CommandProvider;
import io.synod.archive.ArchiveException;
import io.synod.cli.archive.ArchiveCommand;
import io.synod.cli.archive.BackupCommand;
import io.synod.cli.cert.CertCommand;
import io.synod.cli.doctor.DoctorCommand;
import io.synod.cli.feed.FeedCommand;
import io.synod.cli.init.InitCommand;
import io.synod.cli.journal.JournalCommand;
import io.synod.cli.latency.LatencyCommand;
import io.synod.cli.leader.LeaderCommand;
import io.synod.cli.members.MembersCommand;
import io.synod.cli.members.SettingsCommand;
import io.synod.cli.members.VersionCommand;
import io.synod.cli.migration.ImportCommand;
import io.synod.cli.migration.ServiceTrialCommand;
import io.synod.cli.node.BootstrapCommand;
import io.synod.cli.node.NodeCommand;
import io.synod.cli.project.DevCommand;
import io.synod.cli.project.NewCommand;
import io.synod.cli.recover.UnsafeRecoverCommand;
import io.synod.cli.restore.RestoreCommand;
import io.synod.cli.snapshot.SnapshotCommand;
import io.synod.cli.status.StatusCommand;
import io.synod.client.ClientContext;
import io.synod.server.internal.runtime.ThreadWorker;
import io.synod.server.internal.statemachine.UserCode;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The entry point of the {@code synod} command. It has the subcommands that run and administer
 * nodes, and adds those of every {@link CommandProvider} on the class path.
 */
@Command(
    name = "synod",
    scope = ScopeType.INHERIT,
    mixinStandardHelpOptions = true,
    versionProvider = Synod.Version.class,
    description = "A Multi-Paxos replication engine for the JVM.",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:success", "1:failure; the reason is printed", "2:invalid arguments"})
public final class Synod implements Runnable {
  /** A hidden option for child processes: exit when the pipe on standard input closes. */
  public static final String EXIT_WITH_PARENT = "--exit-with-parent";

  private static final List<Class<?>> COMMANDS =
      List.of(
          NewCommand.class,
          DevCommand.class,
          InitCommand.class,
          CertCommand.class,
          NodeCommand.class,
          BootstrapCommand.class,
          StatusCommand.class,
          LatencyCommand.class,
          FeedCommand.class,
          UnsafeRecoverCommand.class,
          MembersCommand.class,
          VersionCommand.class,
          SettingsCommand.class,
          LeaderCommand.class,
          SnapshotCommand.class,
          ArchiveCommand.class,
          BackupCommand.class,
          RestoreCommand.class,
          ServiceTrialCommand.class,
          ImportCommand.class,
          JournalCommand.class,
          DoctorCommand.class,
          FlagsCommand.class,
          AutoComplete.GenerateCompletion.class,
          CommandLine.HelpCommand.class);

  private static final String DEBUG = "--debug";
  private static final int FAILED = 1;
  private static final int USAGE = 2;

  @Option(names = DEBUG, scope = ScopeType.INHERIT, description = "Print stack traces of errors.")
  private boolean debug;

  @Spec private CommandSpec spec;

  private Synod() {}

  /** Prints the list of commands if none was given. */
  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Option(names = EXIT_WITH_PARENT, scope = ScopeType.INHERIT, hidden = true)
  void exitWithParent(final boolean isEnabled) {
    if (isEnabled) {
      new ThreadWorker("synod-parent-watch").start(Synod::exitAtEndOfInput);
    }
  }

  private static void exitAtEndOfInput() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (final IOException ignored) {
      // A broken pipe also means that the parent has gone.
    }
    System.exit(0);
  }

  /** Runs the command and exits with its exit code. */
  public static void main(final String[] arguments) {
    // The output is English and is read by scripts, including that of the libraries.
    Locale.setDefault(Locale.ROOT);
    final PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    final PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    // A replay needs the stack of a node.
    final Executor deepStack =
        task -> new Thread(null, task, "synod", UserCode.STACK_LENGTH).start();
    final int exitCode =
        CompletableFuture.supplyAsync(() -> run(out, err, arguments), deepStack).join();
    // A pipe fails whenever its reader has seen enough, as head does.
    final boolean isIncomplete = out.checkError() && Files.isRegularFile(Path.of("/dev/stdout"));
    if (isIncomplete) {
      err.println("synod: the output file is incomplete, because a write failed; check its disk");
    }
    AdminClient.endAll();
    System.exit(isIncomplete && exitCode == 0 ? FAILED : exitCode);
  }

  /**
   * Runs the command and returns its exit code.
   *
   * @param out receives the results. If it buffers, it must flush on println, and the caller must
   *     flush it at the end.
   * @param err receives errors and progress. If it buffers, it must flush on println.
   */
  public static int run(final PrintWriter out, final PrintWriter err, final String... arguments) {
    JvmSetup.apply();
    final CommandLine commandLine = commandLine(arguments);
    final Synod synod = commandLine.getCommand();
    return commandLine
        .setOut(out)
        .setErr(err)
        .setParameterExceptionHandler(Synod::onWrongArguments)
        .setExecutionExceptionHandler((error, command, result) -> synod.onError(error, command))
        .execute(arguments);
  }

  /**
   * Builds the tree of the commands on the class path. Picocli needs most of a second for all of
   * them, so the tree has only the command that the arguments name, unless it describes the others.
   */
  static CommandLine commandLine(final String... arguments) {
    final CommandLine commandLine = new CommandLine(new Synod(), Synod::create);
    commandsFor(List.of(arguments)).forEach(commandLine::addSubcommand);
    commandLine.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
    commandLine
        .getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandList::render);
    return Choice.register(commandLine);
  }

  private static List<Class<?>> commandsFor(final List<String> arguments) {
    if (arguments.equals(List.of("--version")) || arguments.equals(List.of("-V"))) {
      return List.of();
    }
    final List<Class<?>> all = new ArrayList<>(COMMANDS);
    ServiceLoader.load(CommandProvider.class).forEach(provider -> all.addAll(provider.commands()));
    final String name = arguments.stream().dropWhile(DEBUG::equals).findFirst().orElse("");
    final List<Class<?>> named = all.stream().filter(type -> isNamed(type, name)).toList();
    return named.isEmpty() ? all : named;
  }

  private static boolean isNamed(final Class<?> type, final String name) {
    final Command command = type.getAnnotation(Command.class);
    return command != null && !command.helpCommand() && command.name().equals(name);
  }

  /** Implements picocli's factory, with the addition that {@link CommandProvider} describes. */
  private static <T> T create(final Class<T> type) throws Exception {
    if (!type.equals(ClientContext.class)) {
      return CommandLine.defaultFactory().create(type);
    }
    if (!SettingsSources.hasLocalNode()) {
      return null;
    }
    final ClusterOptions cluster = ClusterOptions.of(SettingsSources.installed());
    return type.cast(cluster.client(null, new IdentityOption()));
  }

  private static int onWrongArguments(final ParameterException error, final String[] arguments) {
    final CommandLine command = error.getCommandLine();
    final PrintWriter terminal = command.getErr();
    terminal.println(
        "synod: "
            + (error instanceof UnmatchedArgumentException unmatched && command.getParent() == null
                ? "there is no command " + unmatched.getUnmatched().get(0)
                : describe(error).replaceFirst("^Error: ", "")));
    terminal.println("Try: " + command.getCommandSpec().qualifiedName() + " --help");
    return USAGE;
  }

  private int onError(final Exception error, final CommandLine command) {
    final PrintWriter terminal = command.getErr();
    if (debug) {
      error.printStackTrace(terminal);
    } else if (Termination.isInProgress()) {
      return FAILED;
    } else if (error instanceof UserException || error instanceof ArchiveException) {
      terminal.println("synod: " + error.getMessage());
    } else {
      terminal.println("synod: " + describe(error) + " (--debug prints the stack trace)");
    }
    return FAILED;
  }

  private static String describe(final Throwable error) {
    final String message = error.getMessage();
    return message == null
        ? error.getClass().getSimpleName()
        : message.lines().findFirst().orElse(error.getClass().getSimpleName());
  }

  /** Prints the versions of Synod and of the JDK. */
  static final class Version implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      final String version = Synod.class.getPackage().getImplementationVersion();
      return new String[] {
        "synod " + (version == null ? "(not packaged)" : version), "JDK " + Runtime.version()
      };
    }
  }
}
