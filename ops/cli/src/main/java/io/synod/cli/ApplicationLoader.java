package io.synod.cli;

import io.aeron.cluster.service.ClusteredService;
import io.synod.aeron.ClusteredServiceMachine;
import io.synod.api.Application;
import io.synod.api.ApplicationFormatter;
import io.synod.api.StateMachine;
import io.synod.api.WarmUpWorkload;
import io.synod.server.NodeApplication;
import io.synod.server.internal.config.NodeConfig;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.agrona.CloseHelper;

/**
 * Loads the application that a command runs, and makes sure that it is the one that wrote the data.
 *
 * <p>While the loader is open, the user's class path is the context class loader of the calling
 * thread, and therefore of the threads that a node starts.
 */
public final class ApplicationLoader implements AutoCloseable {
  private static final ApplicationFormatter NO_FORMATTER = new ApplicationFormatter() {};

  private final ClassLoader previousContextLoader = Thread.currentThread().getContextClassLoader();
  private final URLClassLoader loader;
  private final List<Path> classPath;
  private final String selector;

  /** An application of which the user has given only the class of the state machine or service. */
  private record Bare(String name, Supplier<StateMachine> machines) implements Application {
    @Override
    public StateMachine createStateMachine() {
      return machines.get();
    }
  }

  /** An application under another name. */
  private record Renamed(String name, Application original) implements Application {
    @Override
    public StateMachine createStateMachine() {
      return original.createStateMachine();
    }

    @Override
    public ApplicationFormatter formatter() {
      return original.formatter();
    }

    @Override
    public Optional<WarmUpWorkload> warmUpWorkload() {
      return original.warmUpWorkload();
    }
  }

  /**
   * Opens a class path.
   *
   * @param selector NAME, CLASS or NAME=CLASS; null if the user has not selected an application.
   */
  ApplicationLoader(final String classPath, final String selector) {
    this.selector = selector;
    this.classPath = entries(classPath);
    loader = new URLClassLoader(urls(this.classPath), Application.class.getClassLoader());
    Thread.currentThread().setContextClassLoader(loader);
  }

  /** Returns the code that an application has outside its state machine, if it has any. */
  public static Optional<NodeApplication> nodePartOf(final Application application) {
    final Application original =
        application instanceof Renamed renamed ? renamed.original() : application;
    return original instanceof NodeApplication part ? Optional.of(part) : Optional.empty();
  }

  /** Returns the user's jars and directories, including those that the launcher has added. */
  public List<Path> classPath() {
    final List<Path> all = new ArrayList<>(classPath);
    for (final String entry : SettingsSources.launchedClassPath().split(File.pathSeparator, -1)) {
      try {
        all.addAll(entries(entry));
      } catch (final UserException ignored) {
        // The JVM also skips an entry that it cannot read.
      }
    }
    return all;
  }

  /** Whether the user has given {@code --application}. */
  public boolean isSelected() {
    return selector != null;
  }

  /** Whether ServiceLoader finds an application of this name. */
  public boolean provides(final String name) {
    return provider(name) != null;
  }

  /**
   * Returns the application for a node.
   *
   * @param configuredName the setting {@code application.name}, which may be empty.
   */
  public Application forNode(final String configuredName) {
    if (selector == null) {
      return configuredName.isEmpty()
          ? defaultApplication()
          : recorded(configuredName, "the node is configured for");
    }
    final Application application = selected(configuredName);
    if (!configuredName.isEmpty() && !configuredName.equals(application.name())) {
      throw new UserException(
          String.format(
              "--application is %s, but application.name=%s: correct one of them",
              application.name(), configuredName));
    }
    if (application instanceof Bare && provider(application.name()) instanceof NodeApplication) {
      throw new UserException(
          "--application names only a state machine, which would run without its application's"
              + " authoriser, throttle and event filter: use --application="
              + application.name());
    }
    return application;
  }

  /**
   * Returns the application that has written some data.
   *
   * @param name the application name that the data records, or an empty string if it records none.
   * @param source describes the data in error messages.
   * @throws UserException if that application is not available, or another one is selected.
   */
  public Application forData(final String name, final Object source) {
    if (selector == null) {
      if (name.isEmpty()) {
        throw new UserException(
            source + " records no application name: select the application with --application");
      }
      return recorded(name, source + " belongs to");
    }
    final Application application = selected("");
    if (!name.isEmpty() && !name.equals(application.name())) {
      throw new UserException(
          String.format(
              "%s belongs to application %s, but --application is %s: select %2$s, or use"
                  + " --application %2$s=CLASS if CLASS is its state machine",
              source, name, application.name()));
    }
    return application;
  }

  /**
   * Like {@link #forData}, but returns a formatter that recognises nothing if the application is
   * not available.
   */
  public ApplicationFormatter formatterFor(final String name, final Object source) {
    return selector == null && provider(name) == null
        ? NO_FORMATTER
        : forData(name, source).formatter();
  }

  @Override
  public void close() {
    Thread.currentThread().setContextClassLoader(previousContextLoader);
    CloseHelper.quietClose(loader);
  }

  private Application recorded(final String name, final String context) {
    final Application application = provider(name);
    if (application == null) {
      throw new UserException(
          String.format(
              "%s application %s, which was not found (%s): add its jar with --class-path, and name"
                  + " its class with --application unless ServiceLoader finds it",
              context, name, available()));
    }
    return application;
  }

  /**
   * The user's class path must provide exactly one application. Without a class path, the first one
   * of the installation is used.
   */
  private Application defaultApplication() {
    final boolean hasClassPath = loader.getURLs().length > 0;
    final List<Application> candidates =
        providers().stream()
            .filter(each -> !hasClassPath || loader.equals(each.getClass().getClassLoader()))
            .toList();
    if (candidates.isEmpty() || (hasClassPath && candidates.size() > 1)) {
      throw new UserException(
          "select the application with --class-path and --application (" + available() + ")");
    }
    return candidates.get(0);
  }

  /**
   * Resolves {@code --application}. A non-empty default name applies to a class, but not to a
   * provider that is selected by name.
   */
  private Application selected(final String defaultName) {
    final Application provider = provider(selector);
    if (provider != null) {
      return provider;
    }
    final int equals = selector.indexOf('=');
    final String name = equals < 0 ? defaultName : selector.substring(0, equals);
    final Class<?> type = loadClass(selector.substring(equals + 1));
    if (Application.class.isAssignableFrom(type)) {
      final Application application = (Application) instantiate(type);
      return name.isEmpty() ? application : new Renamed(name, application);
    }
    if (ClusteredService.class.isAssignableFrom(type)) {
      final Constructor<?> factory = serviceConstructor(type);
      return new Bare(
          name.isEmpty() ? NodeConfig.applicationNameOf(type) : name,
          () -> ClusteredServiceMachine.of(() -> (ClusteredService) instantiate(type, factory)));
    }
    if (!StateMachine.class.isAssignableFrom(type)) {
      throw new UserException(
          type.getName()
              + " implements none of io.synod.api.Application, StateMachine and Aeron's ClusteredService");
    }
    return new Bare(
        name.isEmpty() ? NodeConfig.applicationNameOf(type) : name,
        () -> (StateMachine) instantiate(type));
  }

  private Application provider(final String name) {
    final List<Application> found =
        providers().stream().filter(each -> name.equals(each.name())).toList();
    if (found.size() > 1) {
      throw new UserException(
          String.format(
              "%s and %s are both named %s: remove one from the class path, or give --application a class",
              found.get(0).getClass().getName(), found.get(1).getClass().getName(), name));
    }
    return found.isEmpty() ? null : found.get(0);
  }

  private List<Application> providers() {
    try {
      return ServiceLoader.load(Application.class, loader).stream()
          .map(ServiceLoader.Provider::get)
          .toList();
    } catch (final ServiceConfigurationError | LinkageError e) {
      throw new UserException("an application on the class path cannot be loaded: " + e, e);
    }
  }

  private String available() {
    final List<String> names = providers().stream().map(Application::name).toList();
    return "available: " + (names.isEmpty() ? "none" : String.join(", ", names));
  }

  private Class<?> loadClass(final String name) {
    try {
      return Class.forName(name, false, loader);
    } catch (final ClassNotFoundException e) {
      throw new UserException(
          String.format(
              "there is no application or class %s (%s): check the name and --class-path",
              name, available()),
          e);
    } catch (final LinkageError e) {
      throw new UserException(name + " cannot be loaded: " + e + "; check --class-path", e);
    }
  }

  /** A service is often not public, because a main class in its package creates it. */
  private static Constructor<?> serviceConstructor(final Class<?> type) {
    try {
      final Constructor<?> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      return constructor;
    } catch (final NoSuchMethodException e) {
      throw new UserException(
          type.getName()
              + " has no constructor without arguments: name an"
              + " io.synod.api.Application whose createStateMachine() returns"
              + " ClusteredServiceMachine.of(() -> new "
              + type.getSimpleName()
              + "(...))",
          e);
    } catch (final LinkageError e) {
      throw new UserException(
          type.getName() + " cannot be loaded: " + e + "; check --class-path", e);
    }
  }

  private static Object instantiate(final Class<?> type) {
    return instantiate(type, null);
  }

  /** Calls a constructor without arguments, or if that is null the public one. */
  private static Object instantiate(final Class<?> type, final Constructor<?> constructor) {
    try {
      return (constructor == null ? type.getConstructor() : constructor).newInstance();
    } catch (final InvocationTargetException e) {
      throw new UserException(
          "the constructor of " + type.getName() + " failed: " + e.getCause(), e);
    } catch (final ReflectiveOperationException e) {
      throw new UserException(
          type.getName() + " must be a public class with a public constructor without arguments",
          e);
    } catch (final LinkageError e) {
      throw new UserException(
          type.getName() + " cannot be initialised: " + e + "; check --class-path", e);
    }
  }

  private static URL[] urls(final List<Path> entries) {
    final URL[] urls = new URL[entries.size()];
    for (int i = 0; i < urls.length; i++) {
      try {
        urls[i] = entries.get(i).toUri().toURL();
      } catch (final MalformedURLException e) {
        throw new UncheckedIOException(e);
      }
    }
    return urls;
  }

  private static List<Path> entries(final String classPath) {
    final List<Path> entries = new ArrayList<>();
    for (final String entry : classPath.split(File.pathSeparator, -1)) {
      try {
        for (final Path path : expand(entry)) {
          entries.add(path.toRealPath());
        }
      } catch (final IOException e) {
        throw new UserException(
            "--class-path: " + entry + " cannot be read: " + FileProblem.describe(e), e);
      }
    }
    return entries;
  }

  /** As with {@code java -cp}, a final star stands for all jars in the directory. */
  private static Iterable<Path> expand(final String entry) throws IOException {
    if (!entry.endsWith("*")) {
      return entry.isEmpty() ? List.of() : List.of(Path.of(entry));
    }
    final TreeSet<Path> jars = new TreeSet<>();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(Path.of(entry.substring(0, entry.length() - 1)), "*.jar")) {
      files.forEach(jars::add);
    }
    return jars;
  }
}
