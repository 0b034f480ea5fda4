package io.synod.server.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Edits a small schema, to show that the rules accept each legal change and find each other one.
 */
class ExtensionRulesTest {
  private static final String FROZEN =
      """
      <sbe:messageSchema id="1" version="1">
        <types>
          <composite name="Pair"><type name="a" primitiveType="int32"/><!--pair--></composite>
          <composite name="Text"><type name="length" primitiveType="uint16"/></composite>
          <enum name="Flag" encodingType="uint8"><validValue name="NO">0</validValue></enum>
        </types>
        <sbe:message name="Plain" id="1">
          <field name="pair" id="1" type="Pair"/><!--middle--><field name="b" id="2" type="int64"/>
          <group name="rows" id="3"><field name="c" id="4" type="Flag"/><!--rows--></group>
          <!--plain-->
        </sbe:message>
        <sbe:message name="Named" id="2"><data name="text" id="1" type="Text"/><!--named--></sbe:message>
        <sbe:message name="Head" id="3" semanticType="Prefix"><!--head--></sbe:message>
        <sbe:message name="Entry" id="4" semanticType="Headerless"><!--entry--></sbe:message>
        <!--end-->
      </sbe:messageSchema>
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "<!--plain-->|FIELD|",
        "<!--plain-->|GROUP|",
        "<!--plain-->|DATA|",
        "<!--rows-->|FIELD|",
        "<!--named-->|DATA|",
        "<!--head-->|FIELD|",
        "<!--end-->|<sbe:message name='New' id='9' sinceVersion='2'/>|",
        "name=\"b\"|name='renamed'|",
        "<!--end-->|<sbe:message name='New' id='9'/>|New is new",
        "<!--plain-->|<field name='x' id='9' type='int8'/>|Plain.x is new",
        "<!--middle-->|FIELD|Plain.x has another id",
        "<!--pair-->|<type name='x' primitiveType='int8'/>|Plain.pair has another id",
        "type=\"int64\"|type='int32'|Plain has a shorter block",
        "<!--rows-->|DATA|rows cannot gain data",
        "<!--named-->|GROUP|Named cannot gain a group",
        "<!--head-->|DATA|Head cannot gain data",
        "<!--entry-->|FIELD|Entry has no header",
        ">0<|>1<|Flag.NO=0 is missing",
        "name=\"Entry\" id=\"4\"|name='Entry' id='5'|Entry is missing",
      })
  void shouldJudgeAChange(final String text, final String replacement, final String violation) {
    final String changed =
        FROZEN.replace(
            text,
            replacement
                .replace("FIELD", "<field name='x' id='9' type='int8' sinceVersion='2'/>")
                .replace("GROUP", "<group name='x' id='9' sinceVersion='2'/>")
                .replace("DATA", "<data name='x' id='9' type='Text' sinceVersion='2'/>"));
    assertNotEquals(FROZEN, changed);

    final List<String> found =
        ExtensionRules.violations(
            new SbeSchema(FROZEN), new SbeSchema(changed.replace("version=\"1\"", "version='2'")));

    if (violation == null) {
      assertEquals(List.of(), found);
    } else {
      assertEquals(
          1, found.stream().filter(each -> each.startsWith(violation)).count(), "" + found);
    }
  }
}
