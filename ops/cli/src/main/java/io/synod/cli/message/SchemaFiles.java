package io.synod.cli.message;

import io.synod.cli.FileProblem;
import io.synod.cli.MessageText;
import io.synod.cli.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.ProviderNotFoundException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.xml.sax.InputSource;
import uk.co.real_logic.sbe.ir.Ir;
import uk.co.real_logic.sbe.xml.IrGenerator;
import uk.co.real_logic.sbe.xml.ParserOptions;
import uk.co.real_logic.sbe.xml.XmlSchemaParser;

/** Finds and parses the XML files of SBE schemas. */
final class SchemaFiles {
  /** A class path may include Synod's and Aeron's jars, whose schemas are not the application's. */
  private static final String LIBRARY_PACKAGES = "io\\.(synod\\.codec|aeron)(\\..*)?";

  private record Schema(String source, Ir ir) {}

  private SchemaFiles() {}

  /**
   * Parses the files of {@code --schema}, and throws a {@link UserException} if one is unusable.
   */
  static List<Ir> read(final List<Path> files) {
    final List<Schema> schemas = new ArrayList<>();
    for (final Path file : files) {
      try {
        if (packageOf(file) == null) {
          throw new UserException(
              "--schema: " + file + " is not an SBE schema: name an XML file with a messageSchema");
        }
      } catch (final IOException e) {
        throw new UserException(
            "--schema: " + file + " cannot be read: " + FileProblem.describe(e), e);
      }
      schemas.add(parse(file, file.toString()));
    }
    return select(
        schemas,
        conflict -> {
          throw new UserException(conflict);
        });
  }

  /**
   * Parses the schemas in some jars and directories. A problem is only a warning, because the user
   * has not asked for these files, and the command can print hex instead.
   */
  static List<Ir> find(final List<Path> classPath, final PrintWriter err) {
    final List<Schema> schemas = new ArrayList<>();
    final Consumer<String> warning = problem -> err.println("warning: " + problem);
    for (final Path entry : classPath) {
      try (FileSystem jar = Files.isDirectory(entry) ? null : FileSystems.newFileSystem(entry);
          Stream<Path> files = Files.walk(jar == null ? entry : jar.getPath("/"))) {
        for (final Path file : files.filter(SchemaFiles::isXml).sorted().toList()) {
          final String name = packageOf(file);
          try {
            if (name != null && !name.matches(LIBRARY_PACKAGES)) {
              schemas.add(parse(file, jar == null ? file.toString() : entry + "!" + file));
            }
          } catch (final UserException e) {
            warning.accept(e.getMessage());
          }
        }
      } catch (final IOException | UncheckedIOException | ProviderNotFoundException e) {
        warning.accept(
            entry + " cannot be searched for SBE schemas (" + e + "): name them with --schema");
      }
    }
    return select(schemas, warning);
  }

  private static boolean isXml(final Path file) {
    return file.toString().endsWith(".xml") && Files.isRegularFile(file);
  }

  /** Returns the package of a schema, or null if the file is not one. Only its start is read. */
  private static String packageOf(final Path file) throws IOException {
    final XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
    // Another XML file in a jar may name a DTD, which must not be downloaded.
    factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
    try (InputStream input = Files.newInputStream(file)) {
      final XMLStreamReader reader = factory.createXMLStreamReader(input);
      while (!reader.isStartElement()) {
        reader.next();
      }
      final String name = reader.getAttributeValue(null, "package");
      return reader.getLocalName().equals("messageSchema") ? String.valueOf(name) : null;
    } catch (final XMLStreamException notXml) {
      return null;
    }
  }

  private static Schema parse(final Path file, final String source) {
    final ParserOptions options =
        ParserOptions.builder().stopOnError(true).suppressOutput(true).xIncludeAware(true).build();
    try (InputStream input = Files.newInputStream(file)) {
      final InputSource xml = new InputSource(input);
      xml.setSystemId(file.toUri().toString());
      return new Schema(source, new IrGenerator().generate(XmlSchemaParser.parse(xml, options)));
    } catch (final Exception e) {
      throw new UserException(
          source
              + " is not a valid SBE schema ("
              + MessageText.oneLine(String.valueOf(e.getMessage()))
              + "): correct it, or name another file with --schema",
          e);
    }
  }

  /**
   * Keeps the latest version of each schema, which also decodes the earlier ones. If different
   * schemas have the same id, it keeps neither, because it would print messages under wrong names.
   */
  private static List<Ir> select(final List<Schema> schemas, final Consumer<String> conflicts) {
    final Map<Integer, List<Schema>> byId = new TreeMap<>();
    schemas.forEach(each -> byId.computeIfAbsent(each.ir.id(), id -> new ArrayList<>()).add(each));
    final List<Ir> selected = new ArrayList<>();
    byId.forEach(
        (id, same) -> {
          final Ir latest =
              same.stream().map(Schema::ir).max(Comparator.comparing(Ir::version)).orElseThrow();
          if (!same.stream().allMatch(each -> decodes(latest, each.ir))) {
            conflicts.accept(
                String.join(" and ", same.stream().map(Schema::source).toList())
                    + " have the same schema id "
                    + id
                    + ": name only one of them with --schema");
          } else {
            selected.add(latest);
          }
        });
    return selected;
  }

  /** Returns true if another schema with the same id is an earlier version, or a copy. */
  private static boolean decodes(final Ir latest, final Ir other) {
    return Objects.equals(latest.packageName(), other.packageName())
        && (other.version() < latest.version() || layout(latest).equals(layout(other)));
  }

  private static Set<String> layout(final Ir schema) {
    return schema.messages().stream().map(List::toString).collect(Collectors.toSet());
  }
}
