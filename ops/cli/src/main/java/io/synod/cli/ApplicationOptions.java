package io.synod.cli;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that select a user's application. */
public final class ApplicationOptions {
  @Option(
      names = {"--class-path", "-cp"},
      paramLabel = "PATH",
      description =
          "Jars and directories with the application's classes, in the syntax of java -cp.")
  private String classPath = "";

  @Option(
      names = "--application",
      paramLabel = "NAME|CLASS",
      description =
          "The name of an io.synod.api.Application that ServiceLoader finds, or a class that"
              + " implements Application, StateMachine or Aeron's ClusteredService. NAME=CLASS gives the class another name.")
  private String application;

  /**
   * Opens the class path, by default that of the installed node. The caller must close the result
   * on the same thread.
   */
  public ApplicationLoader open() {
    return open(classPath.isEmpty() ? SettingsSources.installedClassPath() : classPath);
  }

  /** Returns true if the user has given {@code --application}. */
  public boolean isSelected() {
    return application != null;
  }

  /** Returns true if the user has given either option. */
  public boolean isGiven() {
    return isSelected() || hasClassPath();
  }

  /** Returns true if the user has given {@code --class-path}. */
  public boolean hasClassPath() {
    return !classPath.isEmpty();
  }

  /** Returns the options that the user has given, for another {@code synod} command. */
  public List<String> arguments() {
    final List<String> arguments = new ArrayList<>();
    if (hasClassPath()) {
      arguments.add("--class-path=" + classPath);
    }
    if (isSelected()) {
      arguments.add("--application=" + application);
    }
    return arguments;
  }

  /** Like {@link #open()}, without a default. */
  public ApplicationLoader openGiven() {
    return new ApplicationLoader(classPath, application);
  }

  /** Like {@link #open()}, with another class path for the same application. */
  public ApplicationLoader open(final String otherClassPath) {
    return new ApplicationLoader(otherClassPath, application);
  }
}
