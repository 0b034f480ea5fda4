<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Messages between the nodes of one cluster. Every message starts with a Sender block. A receiver verifies its
  checksum before it trusts any other field. It can then drop messages from another cluster without decoding the body.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.synod.codec.peer"
                   id="7001"
                   version="2"
                   semanticVersion="0.1"
                   description="Messages between nodes"
                   byteOrder="littleEndian">
  <types>
    <composite name="messageHeader" description="Template and version of the message that follows">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding" description="Length of one group entry in bytes, and the number of entries">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="varDataEncoding" description="Length in bytes, followed by the data">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <enum name="Durability" encodingType="uint8">
      <validValue name="REPLICATED" description="A vote counts once it is in mapped memory">1</validValue>
      <validValue name="DURABLE" description="A vote counts after an fsync">2</validValue>
    </enum>
    <composite name="Sender" description="Identifies the sender">
      <type name="checksum" primitiveType="int32" description="CRC32C of all other bytes of the message; at this offset in every version"/>
      <type name="configuration" primitiveType="int32" description="Number of the latest configuration that the sender knows"/>
      <type name="clusterId" primitiveType="int64" description="Cluster that the sender belongs to"/>
      <type name="incarnation" primitiveType="int64" description="Incarnation of the sender, which increases with every restart"/>
      <type name="nodeId" primitiveType="uint16" description="Id of the sender"/>
      <ref name="durability" type="Durability" description="Level at which the sender stores its votes, which may be stronger than the agreed one"/>
      <type name="groupId" primitiveType="uint8" description="Paxos group within the cluster. There is only group 0; messages of other groups are dropped"/>
      <type name="fingerprint" primitiveType="int32" description="Checksum of the application name and of the settings with which the cluster was bootstrapped"/>
    </composite>
    <enum name="RangeState" encodingType="uint8">
      <validValue name="VOTE" description="The vote is intact">1</validValue>
      <validValue name="FAULTY" description="The record is corrupt and may have been a vote">2</validValue>
    </enum>
    <enum name="Flag" encodingType="uint8">
      <validValue name="NO">0</validValue>
      <validValue name="YES">1</validValue>
    </enum>
    <enum name="Fitness" encodingType="uint8">
      <validValue name="FAULTY" description="The storage or a background thread does not work">0</validValue>
      <validValue name="READY">1</validValue>
      <validValue name="NOT_READY" description="Works, but is not ready, for example because it is catching up">2</validValue>
      <validValue name="UNREACHABLE" description="Can vote, but clients cannot connect to it">3</validValue>
    </enum>
  </types>

  <sbe:message name="PreVote" id="1" description="Asks whether the receiver would support a campaign">
    <field name="sender" id="1" type="Sender"/>
    <field name="ballot" id="2" type="int64" description="Ballot that the sender would use"/>
    <field name="appliedThrough" id="3" type="int64" description="Last instance that the sender has applied"/>
  </sbe:message>

  <sbe:message name="PreVoteReply" id="2" description="Answer to PreVote">
    <field name="sender" id="1" type="Sender"/>
    <field name="ballot" id="2" type="int64" description="Ballot of the PreVote"/>
    <field name="granted" id="3" type="Flag" description="YES if the sender would support the campaign"/>
  </sbe:message>

  <sbe:message name="Prepare" id="3" description="Phase 1a for all instances starting at fromInstance">
    <field name="sender" id="1" type="Sender"/>
    <field name="ballot" id="2" type="int64" description="Ballot of the candidate"/>
    <field name="fromInstance" id="3" type="int64" description="First instance that the Prepare covers"/>
    <field name="attempt" id="4" type="int32" description="Number of the request, echoed by the answer"/>
  </sbe:message>

  <sbe:message name="Promise" id="4" description="One page of phase 1b">
    <field name="sender" id="1" type="Sender"/>
    <field name="ballot" id="2" type="int64" description="Ballot that is promised"/>
    <field name="chosenThrough" id="3" type="int64" description="The sender holds the chosen values up to this instance"/>
    <field name="attempt" id="4" type="int32" description="Number of the request that is answered"/>
    <field name="page" id="5" type="uint16" description="Number of this page, from 0"/>
    <field name="pages" id="6" type="uint16" description="Number of pages, from 1"/>
    <field name="mayOmitVotes" id="12" type="Flag" sinceVersion="2" description="YES after an unsafe recovery, so that the leader must begin a new history"/>
    <group name="ranges" id="7" dimensionType="groupSizeEncoding" description="The sender's votes as ascending run-length ranges">
      <field name="first" id="8" type="int64" description="First instance of the range"/>
      <field name="last" id="9" type="int64" description="Last instance of the range"/>
      <field name="ballot" id="10" type="int64" description="Ballot of the votes"/>
      <field name="state" id="11" type="RangeState" description="Whether the records are intact or corrupt"/>
    </group>
  </sbe:message>

  <sbe:message name="Reject" id="5" description="Rejects a message whose ballot is too low">
    <field name="sender" id="1" type="Sender"/>
    <field name="ballot" id="2" type="int64" description="Ballot that is rejected"/>
    <field name="promised" id="3" type="int64" description="Higher ballot that the sender has promised"/>
  </sbe:message>

  <sbe:message name="Accept" id="6" description="Phase 2a">
    <field name="sender" id="1" type="Sender"/>
    <field name="ballot" id="2" type="int64" description="Ballot of the leader"/>
    <field name="baseInstance" id="3" type="int64" description="First instance that the leader proposes in this ballot"/>
    <field name="instance" id="4" type="int64" description="Instance that is proposed"/>
    <field name="chosenThrough" id="5" type="int64" description="All instances up to this one are chosen"/>
    <data name="value" id="6" type="varDataEncoding" description="The value; empty for a no-op"/>
  </sbe:message>

  <sbe:message name="Accepted" id="7" description="Cumulative phase 2b; also acknowledges a Heartbeat">
    <field name="sender" id="1" type="Sender"/>
    <field name="ballot" id="2" type="int64" description="Ballot of the votes"/>
    <field name="acceptedThrough" id="3" type="int64" description="Every instance from the ballot's base up to this one has a durable vote in the ballot or is known to be chosen"/>
    <field name="appliedThrough" id="4" type="int64" description="Last instance that the sender has applied; -1 if it cannot take over as leader"/>
    <field name="sequence" id="5" type="int64" description="Sequence number of the last Heartbeat received in the ballot"/>
  </sbe:message>

  <sbe:message name="Resend" id="8" description="Asks the leader for Accepts that did not arrive">
    <field name="sender" id="1" type="Sender"/>
    <field name="ballot" id="2" type="int64" description="Ballot of the leader"/>
    <field name="first" id="3" type="int64" description="First missing instance"/>
    <field name="last" id="4" type="int64" description="Last missing instance"/>
  </sbe:message>

  <sbe:message name="Heartbeat" id="9" description="Shows that the leader is alive, and announces the chosen prefix">
    <field name="sender" id="1" type="Sender"/>
    <field name="ballot" id="2" type="int64" description="Ballot of the leader"/>
    <field name="baseInstance" id="3" type="int64" description="First instance that the leader proposes in this ballot"/>
    <field name="chosenThrough" id="4" type="int64" description="All instances up to this one are chosen"/>
    <field name="tail" id="5" type="int64" description="Last instance that was proposed"/>
    <field name="sequence" id="6" type="int64" description="Increasing number of the heartbeat; 0 requests no acknowledgement"/>
    <group name="incarnations" id="7" dimensionType="groupSizeEncoding" description="One entry per member in configuration order, or none">
      <field name="incarnation" id="8" type="int64" description="Newest incarnation heard from the member, or 0; acknowledgements from older ones no longer count"/>
    </group>
  </sbe:message>

  <sbe:message name="FetchChosen" id="10" description="Requests chosen values">
    <field name="sender" id="1" type="Sender"/>
    <field name="first" id="2" type="int64" description="First instance"/>
    <field name="last" id="3" type="int64" description="Last instance"/>
  </sbe:message>

  <sbe:message name="Learn" id="11" description="A chosen value">
    <field name="sender" id="1" type="Sender"/>
    <field name="instance" id="2" type="int64" description="Instance that is chosen"/>
    <field name="ballot" id="3" type="int64" description="Ballot of the sender's record"/>
    <data name="value" id="4" type="varDataEncoding" description="The value; empty for a no-op"/>
  </sbe:message>

  <sbe:message name="FetchVotes" id="12" description="Requests the values that a new leader must re-propose">
    <field name="sender" id="1" type="Sender"/>
    <field name="ballot" id="2" type="int64" description="Ballot of the new leader"/>
    <field name="first" id="3" type="int64" description="First instance"/>
    <field name="last" id="4" type="int64" description="Last instance"/>
  </sbe:message>

  <sbe:message name="VotedValue" id="13" description="Answer to FetchVotes: one vote of the sender">
    <field name="sender" id="1" type="Sender"/>
    <field name="ballot" id="2" type="int64" description="Ballot of the new leader"/>
    <field name="instance" id="3" type="int64" description="Instance of the vote"/>
    <field name="voted" id="4" type="int64" description="Ballot of the vote"/>
    <data name="value" id="5" type="varDataEncoding" description="The value; empty for a no-op"/>
  </sbe:message>

  <sbe:message name="ReadIndexRequest" id="14" description="Asks the leader for the read index of the reads that have arrived so far">
    <field name="sender" id="1" type="Sender"/>
    <field name="request" id="2" type="int64" description="Increasing number of the request, from 1 in each incarnation of the sender"/>
  </sbe:message>

  <sbe:message name="ReadIndex" id="15" description="Answer to ReadIndexRequest, once the leader's ballot is confirmed">
    <field name="sender" id="1" type="Sender"/>
    <field name="incarnation" id="2" type="int64" description="Incarnation of the receiver that sent the request"/>
    <field name="request" id="3" type="int64" description="Number of the request"/>
    <field name="index" id="4" type="int64" description="Instance that must be applied before the read; 0 for none"/>
  </sbe:message>

  <sbe:message name="Resign" id="16" description="The leader gives up its leadership and its lease">
    <field name="sender" id="1" type="Sender"/>
    <field name="ballot" id="2" type="int64" description="Ballot of the sender, in which it never leads again"/>
    <field name="baseInstance" id="3" type="int64" description="First instance that the leader proposed in this ballot"/>
    <field name="chosenThrough" id="4" type="int64" description="Every instance up to this one is chosen"/>
    <field name="successor" id="5" type="uint16" description="Node that should campaign now; after a change, this may be the sender"/>
  </sbe:message>

  <sbe:message name="FetchSnapshot" id="20" description="Requests a part of a snapshot file">
    <field name="sender" id="1" type="Sender"/>
    <field name="instance" id="2" type="int64" description="Instance of the snapshot; 0 asks which snapshot the receiver has"/>
    <field name="position" id="3" type="int64" description="Position of the first requested byte"/>
  </sbe:message>

  <sbe:message name="SnapshotChunk" id="21" description="A chunk of a snapshot file; an empty chunk offers the snapshot">
    <field name="sender" id="1" type="Sender"/>
    <field name="instance" id="2" type="int64" description="Instance of the snapshot"/>
    <field name="position" id="3" type="int64" description="Byte position of the chunk in the file"/>
    <field name="total" id="4" type="int64" description="Length of the file in bytes"/>
    <data name="bytes" id="5" type="varDataEncoding" description="Contents of the chunk"/>
  </sbe:message>

  <sbe:message name="RetainLog" id="24" description="Asks the receiver to delay the compaction of log that the sender needs">
    <field name="sender" id="1" type="Sender"/>
    <field name="after" id="2" type="int64" description="The sender needs the log after this instance"/>
    <field name="catchingUp" id="3" type="Flag" description="Whether the sender is catching up from a snapshot, or only reports its position"/>
  </sbe:message>

  <sbe:message name="StateHash" id="22" description="The hash of the sender's state">
    <field name="sender" id="1" type="Sender"/>
    <field name="instance" id="2" type="int64" description="Last instance that was applied to the state; 0 if the sender is live, and has yet to reach the checkpoint of the receiver"/>
    <field name="systemHash" id="3" type="int64" description="Hash of the sessions, the timers and all of the state machine's output through that instance"/>
    <field name="machineHash" id="5" type="int64" description="The state machine's own hash"/>
    <field name="hashVersion" id="4" type="int32" description="Newest application version of the sender's code, from 1. Only machine hashes of one version are comparable"/>
    <field name="build" id="6" type="int32" description="Checksum of the classes of the sender's service; 0 if it is unknown"/>
    <field name="snapshot" id="7" type="int64" description="Instance of the snapshot that the sender has loaded; 0 if it has applied the whole log"/>
    <field name="fromReplay" id="8" type="Flag" description="YES if the sender has rebuilt its state, and has not served it yet"/>
  </sbe:message>

  <sbe:message name="RequestCheckpoint" id="23" description="Asks the leader to append a checkpoint, at which all learners hash their states">
    <field name="sender" id="1" type="Sender"/>
    <field name="instance" id="2" type="int64" description="Last instance that the sender has applied. A later checkpoint satisfies the request"/>
  </sbe:message>

  <sbe:message name="ClockProbe" id="30" description="Asks for the receiver's wall clock, or answers that request">
    <field name="sender" id="1" type="Sender"/>
    <field name="originNs" id="2" type="int64" description="Monotonic time at which the request was sent; a reply echoes it"/>
    <field name="wallNs" id="3" type="int64" description="Wall clock of the sender, in nanoseconds since 1970"/>
    <field name="reply" id="4" type="Flag" description="NO for a request"/>
  </sbe:message>

  <sbe:message name="LatestConfiguration" id="32" description="Sent to a node whose latest configuration differs. The configuration and all earlier instances are chosen">
    <field name="sender" id="1" type="Sender"/>
    <data name="value" id="2" type="varDataEncoding" description="The configuration, as a Change of the log's schema"/>
  </sbe:message>

  <sbe:message name="MemberProbe" id="40" description="Asks for a MemberReport. It is sent only while an operator lists or changes the members">
    <field name="sender" id="1" type="Sender"/>
    <field name="nonce" id="2" type="int64" description="Identifies the probe; the report echoes it"/>
    <field name="draining" id="3" type="Flag" description="Unused, and always NO"/>
  </sbe:message>

  <sbe:message name="MemberReport" id="41" description="Answer to MemberProbe: the sender's progress, health and capabilities">
    <field name="sender" id="1" type="Sender"/>
    <field name="nonce" id="2" type="int64" description="Nonce of the probe"/>
    <field name="diskId" id="3" type="int64" description="Identifies the sender's data directory; not 0"/>
    <field name="storedThrough" id="4" type="int64" description="The sender holds the log through this instance"/>
    <field name="appliedThrough" id="5" type="int64" description="Last instance that the sender has applied"/>
    <field name="electionTimeoutNs" id="6" type="int64" description="The sender's election timeout"/>
    <field name="configuration" id="7" type="int32" description="Number of the sender's effective configuration"/>
    <field name="minApplicationVersion" id="8" type="int32" description="Oldest version that the state machine supports; 0 without a state machine"/>
    <field name="maxApplicationVersion" id="9" type="int32" description="Newest version that the state machine supports; 0 without a state machine"/>
    <field name="maxFormatVersion" id="10" type="int32" description="Highest format version that the sender supports"/>
    <field name="maxCommandLength" id="11" type="int32" description="Longest command that the sender's buffers hold"/>
    <field name="maxValueLength" id="12" type="int32" description="Longest value that the sender's buffers hold"/>
    <field name="durability" id="13" type="Durability" description="Level at which the sender stores its votes"/>
    <field name="recovering" id="14" type="Flag" description="YES if the sender is a voter that may have lost votes, or an observer whose event feed is incomplete"/>
    <field name="fitness" id="15" type="Fitness" description="Whether the sender works and is ready"/>
    <field name="foreignDisk" id="16" type="Flag" description="YES if the sender may vote or lead only with another data directory"/>
    <field name="canLead" id="17" type="Flag" description="YES if the sender has a state machine that is not being saved or loaded"/>
    <field name="disconnectedSlots" id="18" type="int32" description="Bit mask of the slots of the other members to which the sender cannot send"/>
    <field name="slownessPercent" id="19" type="uint16" description="Share of the last seconds in which the sender's thread was held up"/>
    <field name="backoffSeconds" id="20" type="uint16" description="Delay that the sender's last hand-over adds to the next one"/>
  </sbe:message>

  <sbe:message name="PortUnreachable" id="42" description="The sender had a client to forward to the receiver, and cannot open a TCP connection to it. It is repeated while that lasts">
    <field name="sender" id="1" type="Sender"/>
  </sbe:message>

  <sbe:message name="Dissent" id="45" sinceVersion="2" description="The sender's state machine has answered otherwise than the leader's. It is repeated while that lasts">
    <field name="sender" id="1" type="Sender"/>
    <field name="dissent" id="2" type="int64" description="Identifies the difference, and is equal on nodes that differ in the same way"/>
    <field name="appliedThrough" id="3" type="int64" description="Last instance that the sender has applied"/>
  </sbe:message>

  <!-- The ids 43 and 44 are retired, and must not be used again. -->
</sbe:messageSchema>
