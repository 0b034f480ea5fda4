<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  The format of a value in the replicated log. An empty value is a no-op, and a Change is a whole value. Any other
  value is a message header and a Batch, followed by its entries. Each entry is an Entry block without a message
  header, an optional second block, and a payload that is padded to 8 bytes.

  COMMAND and REJECTED_COMMAND have an Origin block. Their payload is the command or the reason for its rejection. In
  a run of commands from one session, all but the first are NEXT_COMMAND entries, which omit the Origin and are 24
  bytes shorter. SESSION_OPEN has a SessionOpen block and the principal as its payload. The other session entries have
  a SessionEvent block and no payload. LEADER_MESSAGE and TIMER_LIMIT have only a payload. RECORDED_HASH has only a
  RecordedHash block. TIME and CHECKPOINT have neither a second block nor a payload.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.synod.codec.log"
                   id="7003"
                   version="4"
                   semanticVersion="0.1"
                   description="Values of the replicated log"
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
    <composite name="varAsciiEncoding" description="Length in bytes, followed by US-ASCII text">
      <type name="length" primitiveType="uint16"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="US-ASCII"/>
    </composite>
    <enum name="EntryKind" encodingType="uint8">
      <validValue name="COMMAND" description="A client's command, with its Origin">1</validValue>
      <validValue name="NEXT_COMMAND" description="The next command of the same session as the previous entry">2</validValue>
      <validValue name="SESSION_OPEN" description="Opens a session, with a SessionOpen. The session id is the entry's instance and index in the batch. The payload is the principal in UTF-8">3</validValue>
      <validValue name="SESSION_CLOSE" description="The client closes its session, with a SessionEvent">4</validValue>
      <validValue name="TIME" description="Advances cluster time to the batch's time, so that a due timer fires">5</validValue>
      <validValue name="SESSION_KEEP_ALIVE" description="The client is alive or has reconnected, with a SessionEvent">7</validValue>
      <validValue name="SESSION_EXPIRE" description="Ends a session if it has been silent for its timeout, with a SessionEvent. With a negative id, which no session has, it ends the history of the event feed instead: the id is the negated salt of the next history, and the epoch is the last safe event">8</validValue>
      <validValue name="REJECTED_COMMAND" description="A command that is unauthorised or exceeds a lowered limit, with its Origin. It consumes its sequence number but is not applied. The payload is the reason as text">9</validValue>
      <validValue name="LEADER_MESSAGE" description="A message that the leader's state machine has appended. It is the payload">10</validValue>
      <validValue name="CHECKPOINT" description="Every learner hashes its state at the end of this batch">11</validValue>
      <validValue name="RECORDED_HASH" description="The hashes on which a majority has agreed at an earlier checkpoint, with a RecordedHash">12</validValue>
      <validValue name="TIMER_LIMIT" description="Since format version 2. The payload is an int32: how many timers may be set at once from this entry on">13</validValue>
    </enum>
  </types>

  <sbe:message name="Batch" id="1" semanticType="Prefix" description="The entries of one instance">
    <field name="clusterTimeNs" id="1" type="int64" description="The leader's time, in nanoseconds since 1970-01-01T00:00:00Z"/>
    <field name="entryCount" id="2" type="int32" description="Entries that follow, from 1"/>
    <field name="length" id="3" type="int32" description="Bytes of this batch with its header and all entries"/>
  </sbe:message>

  <sbe:message name="Entry" id="2" semanticType="Headerless" description="Starts each entry, without a message header">
    <field name="payloadLength" id="1" type="int32" description="Bytes of payload, without padding"/>
    <field name="kind" id="2" type="EntryKind" description="Kind of the entry"/>
    <field name="reserved1" id="3" type="uint8" description="0"/>
    <field name="reserved2" id="4" type="uint16" description="0"/>
  </sbe:message>

  <sbe:message name="Origin" id="3" semanticType="Headerless" description="Follows the Entry of a COMMAND or REJECTED_COMMAND, without a message header">
    <field name="sessionId" id="1" type="int64" description="Session of the command"/>
    <field name="sequence" id="2" type="int64" description="Number of the command in its session"/>
    <field name="confirmedThrough" id="3" type="int64" description="The client has received the replies to all commands up to this one"/>
    <field name="epoch" id="4" type="int64" description="Connection epoch in which the command was sent. The command is ignored after a SessionEvent with a higher epoch"/>
  </sbe:message>

  <sbe:message name="SessionOpen" id="4" semanticType="Headerless" description="Follows the Entry of a SESSION_OPEN, without a message header">
    <field name="clientId" id="1" type="int64" description="First half of the client's random identity"/>
    <field name="nonce" id="2" type="int64" description="Second half of the identity; a client that repeats its request gets the same session"/>
    <field name="timeoutNs" id="3" type="int64" description="Silence after which the session may expire, in nanoseconds of cluster time"/>
    <field name="window" id="4" type="int32" description="Maximum number of in-flight commands, from 1"/>
    <field name="maxSessions" id="5" type="int32" description="Maximum number of sessions; the session is not opened if the limit is reached"/>
    <field name="replyCacheBytes" id="6" type="int64" description="Limit on the cached replies of all sessions from this entry on, in bytes"/>
  </sbe:message>

  <sbe:message name="SessionEvent" id="5" semanticType="Headerless" description="Follows the Entry of SESSION_CLOSE, SESSION_KEEP_ALIVE and SESSION_EXPIRE">
    <field name="sessionId" id="1" type="int64" description="The session"/>
    <field name="epoch" id="2" type="int64" description="Epoch of the connection that caused the entry; 0 if the leader did"/>
  </sbe:message>

  <sbe:message name="RecordedHash" id="7" semanticType="Headerless" description="Follows the Entry of a RECORDED_HASH, without a message header">
    <field name="instance" id="1" type="int64" description="Instance of the checkpoint"/>
    <field name="logBytes" id="2" type="int64" description="Length of the log through that instance. It differs in a replay only if an unsafe recovery has dropped values"/>
    <field name="systemHash" id="3" type="int64" description="Hash of the sessions, the timers and all of the state machine's output through that instance"/>
    <field name="machineHash" id="4" type="int64" description="The state machine's own hash"/>
    <field name="hashVersion" id="5" type="int32" description="Newest application version of the code that computed machineHash; 0 if the majority ran different versions"/>
    <field name="build" id="6" type="int32" description="Checksum of the classes of the leader's service; 0 if it is unknown"/>
    <field name="snapshot" id="7" type="int64" description="Instance of the snapshot that the leader had loaded; 0 if it had applied the whole log"/>
  </sbe:message>

  <sbe:message name="Change" id="6" description="The next configuration of the cluster. It governs the instances after its own">
    <field name="instance" id="1" type="int64" description="Instance that holds this value; 0 for the first configuration"/>
    <field name="requestId" id="2" type="int64" description="Identifies the request that caused the change; 0 for none"/>
    <field name="leaseNs" id="3" type="int64" description="Duration of leader leases in nanoseconds; 0 disables them"/>
    <field name="number" id="4" type="int32" description="Number of the configuration, from 1"/>
    <field name="maxCommandLength" id="5" type="int32" description="Longest command that a leader accepts, in bytes"/>
    <field name="maxValueLength" id="6" type="int32" description="Longest value that the log may contain, in bytes"/>
    <field name="applicationVersion" id="7" type="int32" description="Active version of the state machine, from 1"/>
    <field name="formatVersion" id="8" type="int32" description="Newest version of the engine's formats that may be written, from 1"/>
    <field name="highestId" id="9" type="uint16" description="Highest id that any member has ever had"/>
    <field name="phase1" id="10" type="uint8" description="Number of promises that elect a leader"/>
    <field name="phase2" id="11" type="uint8" description="Number of votes that choose a value"/>
    <field name="leaseDriftPercent" id="12" type="uint8" description="Clock drift that leases tolerate"/>
    <field name="durability" id="13" type="uint8" description="Durability level, numbered as in peer messages"/>
    <group name="nodes" id="14" dimensionType="groupSizeEncoding" description="The members, followed by the members that this change removes">
      <field name="diskId" id="15" type="int64" description="Data directory with which the node may vote and lead; 0 for one that the bootstrap created"/>
      <field name="id" id="16" type="uint16" description="Id of the node"/>
      <field name="slot" id="18" type="uint8" description="Selects the port on which other nodes receive from this one"/>
      <field name="roles" id="19" type="uint8" description="Sum of 1 for proposer, 2 for acceptor and 4 for learner"/>
      <field name="removed" id="20" type="uint8" description="1 if this change removes the node, otherwise 0"/>
      <field name="predecessorId" id="22" type="uint16" description="Node whose place this one takes or has taken; 0 for none"/>
      <field name="pendingRoles" id="23" type="uint8" description="Roles that the node gets when its replacement finishes, encoded like roles; 0 if no promotion is pending"/>
      <data name="address" id="21" type="varAsciiEncoding" description="Advertised host:port"/>
    </group>
    <group name="revoked" id="24" dimensionType="groupSizeEncoding" description="The certificates that every node refuses, in ascending order">
      <field name="certificate" id="25" type="int64" description="Id of the certificate"/>
    </group>
    <group name="introductions" id="26" dimensionType="groupSizeEncoding" description="The signed addresses that this change and earlier ones have added, the newest last">
      <field name="number" id="27" type="int32" description="Number of the configuration that has added the address"/>
      <data name="address" id="28" type="varAsciiEncoding" description="Advertised host:port"/>
      <data name="signature" id="29" type="varAsciiEncoding" description="The leader's signature and its certificates, each in Base64, separated by dots"/>
    </group>
  </sbe:message>
</sbe:messageSchema>
