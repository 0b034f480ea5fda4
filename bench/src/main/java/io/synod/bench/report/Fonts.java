package io.synod.bench.report;

import java.awt.Font;
import java.awt.font.FontRenderContext;

/** Checks whether this JRE can draw text. A server often has neither fontconfig nor a font. */
public final class Fonts {
  public static final String MISSING =
      "plots cannot be drawn, because the JRE cannot load a font: install fontconfig and a font";

  public static final boolean ARE_AVAILABLE = canMeasureText();

  private Fonts() {}

  private static boolean canMeasureText() {
    System.setProperty("java.awt.headless", "true");
    try {
      final Font font = new Font(Font.SANS_SERIF, Font.PLAIN, 12);
      return font.getStringBounds("0", new FontRenderContext(null, false, false)).getWidth() > 0;
    } catch (final RuntimeException | LinkageError | InternalError e) {
      return false;
    }
  }
}
