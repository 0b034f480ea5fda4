package io.synod.paxos;

import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;

/**
 * Records each message that a replica sends as one line, such as {@code resend to=2 ballot=1.2
 * first=3 last=4}. Ballots are formatted as {@code round.node}, values as text, and ranges as by
 * {@link VoteRanges#toString}. Instances must stay below 65,536, so that they are not mistaken for
 * ballots.
 */
final class RecordingSender {
  private final List<String> sent = new ArrayList<>();
  private final Set<String> refused = new HashSet<>();
  private int remaining = Integer.MAX_VALUE;
  private int rangesPerPage = VoteRanges.MAX_PER_PAGE;

  PeerSender peers() {
    return (PeerSender)
        Proxy.newProxyInstance(
            PeerSender.class.getClassLoader(),
            new Class<?>[] {PeerSender.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("rangesPerPage")) {
                return rangesPerPage;
              }
              if (remaining == 0 || refused.contains(method.getName())) {
                return false;
              }
              remaining--;
              sent.add(line(method, arguments));
              return true;
            });
  }

  /** Back-pressures the named messages from now on, and accepts all others. */
  void refuse(final String... names) {
    refused.clear();
    refused.addAll(List.of(names));
  }

  /** Accepts the given number of messages, and back-pressures all later ones. */
  void remaining(final int messages) {
    remaining = messages;
  }

  void rangesPerPage(final int count) {
    rangesPerPage = count;
  }

  /** Returns the messages sent since the last call. */
  List<String> take() {
    final List<String> taken = List.copyOf(sent);
    sent.clear();
    return taken;
  }

  private static String line(final Method method, final Object[] arguments) {
    final StringBuilder text = new StringBuilder(method.getName());
    final Parameter[] parameters = method.getParameters();
    for (int i = 0; i < arguments.length; i++) {
      text.append(' ');
      if (parameters[i].getType().isPrimitive()) {
        text.append(parameters[i].getName()).append('=');
      }
      if (arguments[i] instanceof VoteRanges ranges) {
        text.append(part(ranges, (int) arguments[i + 1], (int) arguments[i + 2]));
        i += 2;
      } else if (arguments[i] instanceof DirectBuffer buffer) {
        final byte[] bytes = new byte[(int) arguments[i + 2]];
        buffer.getBytes((int) arguments[i + 1], bytes);
        text.append('\'').append(new String(bytes, StandardCharsets.US_ASCII)).append('\'');
        i += 2;
      } else if (arguments[i] instanceof long[] numbers) {
        text.append(Arrays.toString(numbers));
      } else if (arguments[i] instanceof Long number && Ballot.isValid(number)) {
        text.append(Ballot.format(number));
      } else {
        text.append(arguments[i]);
      }
    }
    return text.toString();
  }

  private static VoteRanges part(final VoteRanges ranges, final int first, final int count) {
    final VoteRanges part = new VoteRanges();
    for (int i = first; i < first + count; i++) {
      part.record(ranges.first(i), ranges.last(i), ranges.ballot(i), ranges.state(i));
    }
    return part;
  }
}
