package io.synod.acceptance.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import io.synod.verification.MainCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class MethodLengthTest {
  private static final int MAX_LINES = 70;

  @Test
  void shouldKeepTheMethodsOfTheMainCodeShort() throws IOException {
    final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    final List<String> tooLong = new ArrayList<>();
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      final JavacTask task =
          (JavacTask)
              compiler.getTask(
                  null,
                  files,
                  null,
                  List.of("-proc:none"),
                  null,
                  files.getJavaFileObjectsFromPaths(sources()));
      for (final CompilationUnitTree unit : task.parse()) {
        findLongMethods(unit, Trees.instance(task).getSourcePositions(), tooLong);
      }
    }
    assertEquals(List.of(), tooLong);
  }

  private static List<Path> sources() throws IOException {
    try (Stream<Path> tree = Files.walk(MainCode.PROJECT)) {
      final List<Path> sources =
          tree.filter(path -> path.toString().matches(".*/src/main/java/.*[.]java"))
              .filter(path -> !MainCode.PROJECT.relativize(path).toString().contains("/target/"))
              .toList();
      assertFalse(sources.isEmpty());
      return sources;
    }
  }

  private static void findLongMethods(
      final CompilationUnitTree unit, final SourcePositions positions, final List<String> tooLong) {
    final LineMap lines = unit.getLineMap();
    new TreeScanner<Void, Void>() {
      @Override
      public Void visitMethod(final MethodTree method, final Void unused) {
        if (method.getBody() != null) {
          final long first =
              lines.getLineNumber(positions.getStartPosition(unit, method.getBody()));
          final long last = lines.getLineNumber(positions.getEndPosition(unit, method.getBody()));
          if (last - first - 1 > MAX_LINES) {
            tooLong.add(
                Path.of(unit.getSourceFile().getName()).getFileName()
                    + ":"
                    + first
                    + " has "
                    + (last - first - 1)
                    + " lines");
          }
        }
        return super.visitMethod(method, null);
      }
    }.scan(unit, null);
  }
}
