import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Copies the documentation for the release archive, and rewrites its links for the archive's
 * layout. A linked file that the archive would otherwise lack is copied to {@code doc/source}.
 *
 * <p>Usage: {@code java PackageDocumentation.java CHECKOUT OUTPUT}
 */
final class PackageDocumentation {
  private static final Path PAGES = Path.of("engine/docs");
  private static final Path INDEX = Path.of("engine/README.md");
  private static final Path DOC = Path.of("doc");

  /** The destination of a relative link, inline or in a definition, without its anchor. */
  private static final Pattern LINK =
      Pattern.compile("(?m)(]\\(|^\\[[^]]+]: )([\\w./-]+)(?=[#)]|$)");

  /** Where assembly/directory.xml puts the files of a checkout. */
  private static final Map<String, String> LAYOUT =
      Map.of(
          "engine/docs", "doc",
          "LICENSE", "LICENSE",
          "ops/node.properties", "conf/node.properties",
          "ops/dist/src/README.md", "README.md",
          "ops/dist/src/licenses", "licenses",
          "ops/dist/src/monitoring", "monitoring",
          "ops/dist/src/systemd", "deploy/systemd",
          "ops/dist/src/compose", "deploy/compose",
          "ops/dist/src/helm", "deploy/helm",
          "ops/dist/src/image", "deploy/image");

  public static void main(final String[] args) throws IOException {
    final Path checkout = Path.of(args[0]).toRealPath();
    final Deque<Path> pending = new ArrayDeque<>(List.of(INDEX, PAGES));
    final Set<Path> seen = new HashSet<>();
    while (!pending.isEmpty()) {
      final Path file = pending.remove();
      if (!seen.add(file) || !inArchive(file).startsWith(DOC)) {
        continue;
      }
      final Path source = checkout.resolve(file);
      final Path copy = Path.of(args[1]).resolve(inArchive(file));
      Files.createDirectories(copy.getParent());
      if (Files.isDirectory(source)) {
        try (Stream<Path> children = Files.list(source)) {
          children
              .filter(child -> !child.endsWith("target"))
              .forEach(child -> pending.add(checkout.relativize(child)));
        }
      } else if (file.toString().endsWith(".md")) {
        final String page = rewrite(checkout, file, pending);
        final boolean isForUsers = file.startsWith(PAGES.resolve("guides"));
        Files.writeString(
            copy, isForUsers ? page.replaceAll("\\./ops/synod (?!demo)", "synod ") : page);
      } else {
        Files.write(copy, Files.readAllBytes(source));
      }
    }
  }

  /** Returns a page with the archive's links, and adds their destinations to {@code pending}. */
  private static String rewrite(final Path checkout, final Path page, final Deque<Path> pending)
      throws IOException {
    return LINK.matcher(Files.readString(checkout.resolve(page)))
        .replaceAll(
            link -> {
              final Path target = page.resolveSibling(link.group(2)).normalize();
              // Code can look like a link. The tests report the real links that are broken.
              if (!Files.exists(checkout.resolve(target))) {
                return Matcher.quoteReplacement(link.group());
              }
              pending.add(target);
              return "$1" + inArchive(page).getParent().relativize(inArchive(target));
            });
  }

  private static Path inArchive(final Path file) {
    if (file.equals(INDEX)) {
      return DOC.resolve("README.md");
    }
    for (final Map.Entry<String, String> entry : LAYOUT.entrySet()) {
      if (file.startsWith(entry.getKey())) {
        return Path.of(entry.getValue()).resolve(Path.of(entry.getKey()).relativize(file));
      }
    }
    return DOC.resolve("source").resolve(file);
  }
}
