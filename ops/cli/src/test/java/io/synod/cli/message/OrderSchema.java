package io.synod.cli.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.agrona.concurrent.UnsafeBuffer;

/** A user's schema with every kind of field. */
final class OrderSchema {
  /** A trade with the number 5 in version 0, which has no other field. */
  static final String TRADE = "0800 0100 0700 0000 0500000000000000";

  private OrderSchema() {}

  static String xml() throws IOException {
    try (InputStream input = OrderSchema.class.getResourceAsStream("orders.xml")) {
      return new String(input.readAllBytes(), UTF_8);
    }
  }

  static UnsafeBuffer bytes(final String hex) {
    return new UnsafeBuffer(HexFormat.of().parseHex(hex.replace(" ", "")));
  }

  static Path jar(final Path file, final Map<String, String> entries) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
      for (final Map.Entry<String, String> entry : entries.entrySet()) {
        zip.putNextEntry(new ZipEntry(entry.getKey()));
        zip.write(entry.getValue().getBytes(UTF_8));
      }
    }
    return file;
  }
}
