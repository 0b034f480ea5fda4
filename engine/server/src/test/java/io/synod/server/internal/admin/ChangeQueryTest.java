package io.synod.server.internal.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.server.internal.group.ChangeRequest;
import io.synod.server.internal.group.Edit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeQueryTest {
  @Test
  void shouldReadWhatItWrites() {
    final List<Edit> edits =
        List.of(
            new Edit.Add("[::1]:9000", false, 2),
            new Edit.Add("b:1&remove=1", true, 0),
            new Edit.Promote(1),
            new Edit.Demote(2),
            new Edit.Remove(3),
            new Edit.Replace(4, ""),
            new Edit.Move(5, "c:2"),
            new Edit.Upstream(6, 7),
            new Edit.QuorumSizes(3, 2),
            new Edit.Setting("lease.ms", "1,5"),
            new Edit.ApplicationVersion(8),
            new Edit.FormatVersion(9));
    assertEquals(
        Edit.class.getPermittedSubclasses().length,
        edits.stream().map(Edit::getClass).distinct().count());
    final ChangeRequest request = new ChangeRequest(-4, 6, 0, edits);
    assertEquals(request, ChangeQuery.parse(ChangeQuery.format(request)));
  }

  @Test
  void shouldNeedNeitherAnUpstreamNorARequestId() {
    assertEquals(
        ChangeRequest.of(0, new Edit.Add("a:1", false, 0), new Edit.Replace(3, "")),
        ChangeQuery.parse("add=a:1&replace=3"));
  }

  @ParameterizedTest
  @NullAndEmptySource
  @ValueSource(
      strings = {
        "remove",
        "remove=1,2",
        "remove=1&",
        "remove=1&force=true",
        "quorums=2",
        "add=%zz",
        "expect=x"
      })
  void shouldRejectAMalformedQuery(final String query) {
    assertThrows(IllegalArgumentException.class, () -> ChangeQuery.parse(query));
  }
}
