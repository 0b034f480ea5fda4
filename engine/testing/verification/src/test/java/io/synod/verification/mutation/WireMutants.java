package io.synod.verification.mutation;

import static io.synod.verification.mutation.Mutant.mutant;

import java.util.List;

/** Breaks the rules by which a node validates messages from its peers. */
final class WireMutants {
  static final List<Mutant> ALL =
      List.of(
          mutant("checksum not checked", "a corrupt message is dropped")
              .edit(
                  "PeerDecoder",
                  "if (!checksum.matches(buffer, offset, length)) {",
                  "if (length < 0) {"),
          mutant("checksum of the sender alone", "the checksum covers the fields and the value")
              .edit("WireChecksum", "offset + END, length - END);", "offset + END, 28);"),
          mutant("checksum without the end of the value", "the checksum covers all of the value")
              .edit(
                  "WireChecksum",
                  "offset + END, length - END);",
                  "offset + END, (length - END) & -8);"),
          mutant("message of another cluster accepted", "a message of another cluster is dropped")
              .edit("PeerDecoder", "sender.clusterId() != clusterId", "false"),
          mutant(
                  "message of another configuration accepted",
                  "a message of another configuration is dropped")
              .edit("PeerDecoder", "sender.fingerprint() != fingerprint", "false"),
          mutant(
                  "message of another node accepted",
                  "a stream carries messages of its own node only")
              .edit("PeerDecoder", "sender.nodeId() != nodeIds[slot]", "false"),
          mutant("ranges of a promise left out", "phase 1 reports every vote")
              .edit(
                  "PeerDecoder",
                  "while (group.hasNext()) {",
                  "while (group.hasNext() && ranges.size() == 0) {"),
          mutant("end of a value dropped", "the chosen value equals the proposed one")
              .edit(
                  "PeerDecoder",
                  "valueOffset, votedValue.valueLength());",
                  "valueOffset, Math.max(0, votedValue.valueLength() - 1));"));

  private WireMutants() {}
}
