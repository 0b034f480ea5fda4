package io.synod.server.compatibility;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/**
 * The layout that one of the engine's SBE schemas describes. The tests compare it with the layouts
 * of earlier releases, and use it to extend messages as the next release might.
 */
final class SbeSchema {
  static final List<String> NAMES =
      List.of("peer", "client", "feed", "control", "export", "log", "journal", "snapshot");

  /** The semantic type of a block that has no message header, and so no length and no version. */
  static final String HEADERLESS = "Headerless";

  /** The semantic type of a message that other bytes follow, so that only its block can grow. */
  static final String PREFIX = "Prefix";

  /** A fixed or variable-length field. The layout lists the sizes of its primitives in bytes. */
  record Field(String name, String id, List<Integer> layout, int offset, int sinceVersion) {}

  /** A message or a repeating group. */
  record Block(
      String name,
      String id,
      String semanticType,
      int length,
      int sinceVersion,
      List<Field> fields,
      List<Block> groups,
      List<Field> data) {}

  private final Element root;
  private final Map<String, Element> types = new HashMap<>();
  private final Map<Integer, Block> messages = new TreeMap<>();

  SbeSchema(final String xml) {
    try {
      root =
          DocumentBuilderFactory.newInstance()
              .newDocumentBuilder()
              .parse(new InputSource(new StringReader(xml)))
              .getDocumentElement();
    } catch (final IOException | SAXException | ParserConfigurationException e) {
      throw new IllegalArgumentException(e);
    }
    for (final Element list : children(root, "types")) {
      children(list, "").forEach(type -> types.put(type.getAttribute("name"), type));
    }
    for (final Element message : children(root, "sbe:message")) {
      messages.put(number(message, "id", 0), block(message));
    }
  }

  /** Returns the text of one of this build's schemas. */
  static String text(final String name) {
    try (InputStream input = SbeSchema.class.getResourceAsStream("/sbe/" + name + ".xml")) {
      return new String(input.readAllBytes(), StandardCharsets.UTF_8);
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static SbeSchema current(final String name) {
    return new SbeSchema(text(name));
  }

  int id() {
    return number(root, "id", 0);
  }

  int version() {
    return number(root, "version", 0);
  }

  /** Returns the messages by template id. */
  Map<Integer, Block> messages() {
    return messages;
  }

  /** Returns each constant of each enum, as {@code Enum.CONSTANT=value}. */
  List<String> constants() {
    final List<String> constants = new ArrayList<>();
    types.forEach(
        (name, type) -> {
          for (final Element value : children(type, "validValue")) {
            constants.add(name + "." + value.getAttribute("name") + "=" + value.getTextContent());
          }
        });
    return constants;
  }

  boolean hasType(final String name) {
    return types.containsKey(name);
  }

  /** Returns the sizes in bytes of the primitives of which a type consists. */
  List<Integer> layout(final String name) {
    if (types.containsKey(name)) {
      return layout(types.get(name));
    }
    if (name.equals("char")) {
      return List.of(1);
    }
    return List.of(Integer.parseInt(name.replaceFirst("u?int", "")) / Byte.SIZE);
  }

  private List<Integer> layout(final Element type) {
    return switch (type.getTagName()) {
      case "type" ->
          Collections.nCopies(
              number(type, "length", 1), layout(type.getAttribute("primitiveType")).get(0));
      case "ref" -> layout(type.getAttribute("type"));
      case "composite" ->
          children(type, "").stream().flatMap(member -> layout(member).stream()).toList();
      default -> layout(type.getAttribute("encodingType"));
    };
  }

  private Block block(final Element element) {
    final List<Field> fields = new ArrayList<>();
    int end = 0;
    for (final Element child : children(element, "field")) {
      final Field field = field(child, number(child, "offset", end));
      fields.add(field);
      end = field.offset() + field.layout().stream().mapToInt(Integer::intValue).sum();
    }
    return new Block(
        element.getAttribute("name"),
        element.getAttribute("id"),
        element.getAttribute("semanticType"),
        number(element, "blockLength", end),
        number(element, "sinceVersion", 0),
        fields,
        children(element, "group").stream().map(this::block).toList(),
        children(element, "data").stream().map(data -> field(data, 0)).toList());
  }

  private Field field(final Element element, final int offset) {
    return new Field(
        element.getAttribute("name"),
        element.getAttribute("id"),
        layout(element.getAttribute("type")),
        offset,
        number(element, "sinceVersion", 0));
  }

  private static int number(final Element element, final String attribute, final int otherwise) {
    return element.hasAttribute(attribute)
        ? Integer.parseInt(element.getAttribute(attribute))
        : otherwise;
  }

  /** Returns the child elements with a tag, or all of them if the tag is empty. */
  private static List<Element> children(final Element parent, final String tag) {
    final List<Element> children = new ArrayList<>();
    for (Node node = parent.getFirstChild(); node != null; node = node.getNextSibling()) {
      if (node instanceof Element child && (tag.isEmpty() || child.getTagName().equals(tag))) {
        children.add(child);
      }
    }
    return children;
  }
}
