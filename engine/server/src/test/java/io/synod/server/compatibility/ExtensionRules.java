package io.synod.server.compatibility;

import io.synod.server.compatibility.SbeSchema.Block;
import io.synod.server.compatibility.SbeSchema.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Finds the differences between two versions of a schema that would break a reader of either. */
final class ExtensionRules {
  /**
   * A node ignores a peer's message of an unknown type, so one that needs no answer can be retired.
   * These are the names of such messages, of their samples and of the enums that only they used.
   */
  static final Set<String> RETIRED =
      Set.of("SlowQuery", "SLOW_QUERY", "QueryState", "QueryPermit", "QUERY_PERMIT", "PermitStep");

  private final List<String> violations = new ArrayList<>();
  private final SbeSchema frozen;
  private final SbeSchema current;

  private ExtensionRules(final SbeSchema frozen, final SbeSchema current) {
    this.frozen = frozen;
    this.current = current;
  }

  /** Returns one line for each change that is not a legal extension of the frozen schema. */
  static List<String> violations(final SbeSchema frozen, final SbeSchema current) {
    final ExtensionRules rules = new ExtensionRules(frozen, current);
    rules.checkSchema();
    return rules.violations;
  }

  private void checkSchema() {
    require(current.id() == frozen.id(), "the schema id has changed");
    require(current.version() >= frozen.version(), "the schema version has fallen");
    for (final String type : List.of("messageHeader", "groupSizeEncoding")) {
      if (frozen.hasType(type)) {
        require(current.layout(type).equals(frozen.layout(type)), type + " has changed");
      }
    }
    for (final String constant : frozen.constants()) {
      require(
          current.constants().contains(constant)
              || RETIRED.contains(constant.substring(0, constant.indexOf('.'))),
          constant + " is missing");
    }
    frozen
        .messages()
        .forEach(
            (id, message) ->
                require(
                    current.messages().containsKey(id) != RETIRED.contains(message.name()),
                    message.name()
                        + (RETIRED.contains(message.name()) ? " has a reused id" : " is missing")));
    current
        .messages()
        .forEach(
            (id, message) -> {
              if (frozen.messages().containsKey(id)) {
                checkBlock(frozen.messages().get(id), message, message.semanticType().isEmpty());
              } else {
                checkNew(message.name(), message.sinceVersion());
              }
            });
  }

  /** An older reader can skip new groups and data only if nothing that it needs follows them. */
  private void checkBlock(final Block old, final Block block, final boolean mayGainTail) {
    final String name = block.name();
    require(block.id().equals(old.id()), name + " has replaced " + old.name());
    require(block.semanticType().equals(old.semanticType()), name + " has another semanticType");
    require(block.length() >= old.length(), name + " has a shorter block");
    require(
        !old.semanticType().equals(SbeSchema.HEADERLESS) || block.length() == old.length(),
        name + " has no header and cannot grow: declare a new block");
    checkFields(name, old.fields(), block.fields());
    checkFields(name, old.data(), block.data());
    require(mayGainTail || block.data().size() <= old.data().size(), name + " cannot gain data");
    require(block.groups().size() >= old.groups().size(), name + " has lost a group");
    for (int i = 0; i < block.groups().size(); i++) {
      final Block group = block.groups().get(i);
      if (i < old.groups().size()) {
        checkBlock(old.groups().get(i), group, false);
      } else {
        require(mayGainTail && old.data().isEmpty(), name + " cannot gain a group");
        checkNew(name + "." + group.name(), group.sinceVersion());
      }
    }
  }

  private void checkFields(final String block, final List<Field> old, final List<Field> fields) {
    require(fields.size() >= old.size(), block + " has lost a field");
    for (int i = 0; i < fields.size(); i++) {
      final Field field = fields.get(i);
      final String name = block + "." + field.name();
      if (i < old.size()) {
        require(
            field.id().equals(old.get(i).id())
                && field.offset() == old.get(i).offset()
                && field.layout().equals(old.get(i).layout()),
            name + " has another id, offset or type");
      } else {
        checkNew(name, field.sinceVersion());
      }
    }
  }

  private void checkNew(final String name, final int sinceVersion) {
    require(
        sinceVersion > frozen.version() && sinceVersion <= current.version(),
        name + " is new: raise the schema version, and state it in sinceVersion");
  }

  private void require(final boolean isLegal, final String violation) {
    if (!isLegal) {
      violations.add(violation);
    }
  }
}
