package io.synod.admin.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.Edit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeJsonTest {
  static final List<Edit> EDITS =
      List.of(
          new Edit.Add("[::1]:9000", false),
          new Edit.Add("b:1&remove=1", true),
          new Edit.Promote(1),
          new Edit.Demote(2),
          new Edit.Remove(3),
          new Edit.Replace(4, ""),
          new Edit.Move(5, "c:2"),
          new Edit.QuorumSizes(3, 2),
          new Edit.Setting("lease.ms", "1,5"),
          new Edit.ApplicationVersion(8),
          new Edit.Revoke("00000000000000ff", true),
          new Edit.FormatVersion(9));

  @Test
  void shouldReadWhatItWrites() {
    assertEquals(
        Edit.class.getPermittedSubclasses().length,
        EDITS.stream().map(Edit::getClass).distinct().count());
    final ChangeRequest request = new ChangeRequest(-4, 6, 0, EDITS);
    assertEquals(request, parse(ChangeJson.format(request).toString()));
  }

  @Test
  void shouldNeedNoOptionalField() {
    assertEquals(
        ChangeRequest.of(0, new Edit.Add("a:1", false), new Edit.Replace(3, "")),
        parse("{'edits':[{'op':'add','address':'a:1'},{'op':'replace','id':3}]}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "null",
        "[]",
        "remove=1",
        "{edits:[]}",
        "{'edits':[{'op':'remove','id':1}]",
        "{'edits':[{'op':'remove','id':1}]} x",
        "{'edits':[{'op':'remove','id':1},]}",
        "{'edits':[{'op':'remove','id':1}],'force':true}",
        "{'edits':[{'op':'remove','id':1,'force':true}]}",
        "{'edits':[{'op':'remove'}]}",
        "{'edits':[{'op':'remove','id':'1'}]}",
        "{'edits':[{'op':'remove','id':1.5}]}",
        "{'edits':[{'op':'remove','id':4294967297}]}",
        "{'edits':[{'op':'delete','id':1}]}",
        "{'edits':[null]}",
        "{'edits':[],'expect':null}"
      })
  void shouldRejectAMalformedBody(final String body) {
    assertThrows(BadRequestException.class, () -> parse(body));
  }

  private static ChangeRequest parse(final String body) {
    return ChangeJson.parse(JsonFields.parse(body.replace('\'', '"')));
  }
}
