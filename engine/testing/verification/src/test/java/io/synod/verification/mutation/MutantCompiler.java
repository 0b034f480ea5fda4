package io.synod.verification.mutation;

import io.synod.verification.mutation.Mutant.Edit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Applies a mutant to the production source and compiles the result in memory. */
final class MutantCompiler {
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final List<String> PRODUCTION_MODULES =
      List.of("codec", "engine/net", "engine/paxos", "engine/clients/java", "engine/server");
  private static final Pattern TOKEN = Pattern.compile("\\w+|\\S");
  private static final Map<String, List<Path>> SOURCES = findSources();

  /** Stays open, because reading the jars on the class path takes longer than compiling a class. */
  private static JavaFileManager files;

  private MutantCompiler() {}

  /**
   * Compiles a mutant and returns the changed classes by binary name.
   *
   * @throws MutationException if the source has changed so that the mutant no longer applies.
   */
  static Map<String, byte[]> compile(final Mutant mutant) {
    final Map<String, String> sources = mutatedSources(mutant);
    return sources.isEmpty() ? Map.of() : compile(mutant, sources);
  }

  /** Returns the changed sources by the simple names of their classes. */
  static Map<String, String> mutatedSources(final Mutant mutant) {
    final Map<String, String> sources = new LinkedHashMap<>();
    for (final Edit edit : mutant.edits()) {
      final String source = sources.computeIfAbsent(edit.type(), MutantCompiler::read);
      sources.put(edit.type(), plant(mutant, edit, source));
    }
    return sources;
  }

  private static String plant(final Mutant mutant, final Edit edit, final String source) {
    final List<MatchResult> matches = pattern(edit.snippet()).matcher(source).results().toList();
    if (matches.size() != 1) {
      throw new MutationException(
          "the mutant no longer applies, so update its snippet: mutant='"
              + mutant.name()
              + "': this must occur exactly once in "
              + edit.type()
              + ": "
              + edit.snippet());
    }
    final MatchResult match = matches.get(0);
    return source.substring(0, match.start()) + edit.replacement() + source.substring(match.end());
  }

  /** Matches the tokens of a snippet, so that reformatting the source does not break a mutant. */
  private static Pattern pattern(final String snippet) {
    return Pattern.compile(
        TOKEN
            .matcher(snippet)
            .results()
            .map(token -> Pattern.quote(token.group()))
            .collect(Collectors.joining("\\s*")));
  }

  /** Returns the source of the production class with this simple name. */
  static String read(final String type) {
    final List<Path> paths = SOURCES.getOrDefault(type + ".java", List.of());
    if (paths.size() != 1) {
      throw new MutationException(
          "exactly one production class must be named " + type + ": " + paths);
    }
    try {
      return Files.readString(paths.get(0));
    } catch (final IOException ex) {
      throw new MutationException("cannot read " + paths.get(0), ex);
    }
  }

  private static Map<String, List<Path>> findSources() {
    final Path project = Path.of(System.getProperty("synod.project"));
    final List<Path> paths = new ArrayList<>();
    for (final String module : PRODUCTION_MODULES) {
      try (Stream<Path> tree = Files.walk(project.resolve(module).resolve("src/main/java"))) {
        tree.forEach(paths::add);
      } catch (final IOException ex) {
        throw new MutationException("cannot list the sources of " + module, ex);
      }
    }
    return paths.stream().collect(Collectors.groupingBy(path -> path.getFileName().toString()));
  }

  private static synchronized Map<String, byte[]> compile(
      final Mutant mutant, final Map<String, String> sources) {
    final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler == null) {
      throw new MutationException("this Java runtime has no compiler: use a JDK");
    }
    final List<JavaFileObject> units = new ArrayList<>();
    sources.forEach((file, text) -> units.add(new Source(file + ".java", text)));
    final StringWriter problems = new StringWriter();
    if (files == null) {
      files = compiler.getStandardFileManager(null, null, null);
    }
    final Output output = new Output(files);
    final List<String> options = List.of("-proc:none", "-nowarn", "-g", "-cp", CLASS_PATH);
    if (!compiler.getTask(problems, output, null, options, null, units).call()) {
      throw new MutationException(
          "the mutant does not compile: mutant='" + mutant.name() + "': " + problems);
    }
    return output.classes();
  }

  private static final class Source extends SimpleJavaFileObject {
    private final String text;

    Source(final String file, final String text) {
      super(URI.create("mutant:///" + file), Kind.SOURCE);
      this.text = text;
    }

    @Override
    public CharSequence getCharContent(final boolean ignoreEncodingErrors) {
      return text;
    }
  }

  private static final class Output extends ForwardingJavaFileManager<JavaFileManager> {
    private final Map<String, ByteArrayOutputStream> written = new HashMap<>();

    Output(final JavaFileManager fileManager) {
      super(fileManager);
    }

    Map<String, byte[]> classes() {
      final Map<String, byte[]> classes = new HashMap<>();
      written.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
      return classes;
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
        final Location location,
        final String className,
        final JavaFileObject.Kind kind,
        final FileObject sibling) {
      return new SimpleJavaFileObject(URI.create("mutant:///" + className), kind) {
        @Override
        public OutputStream openOutputStream() {
          return written.computeIfAbsent(className, name -> new ByteArrayOutputStream());
        }
      };
    }
  }
}
