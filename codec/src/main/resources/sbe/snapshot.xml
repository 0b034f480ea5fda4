<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  A snapshot file: a SnapshotHeader, any number of SnapshotChunks with their payloads, and a SnapshotEnd. The
  snapshots that two nodes take at one instance may differ in the state machine's bytes.

  Version 6 is skipped, because builds before release 0.1.0 have written it, and their snapshots still load.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.synod.codec.snapshot"
                   id="7006"
                   version="7"
                   semanticVersion="0.1"
                   description="Snapshot files"
                   byteOrder="littleEndian">
  <types>
    <composite name="messageHeader" description="SBE message header">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="varDataEncoding" description="Length in bytes, followed by the bytes">
      <type name="length" primitiveType="uint16"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <enum name="Section" encodingType="uint8" description="The section that a chunk belongs to. Sections appear in ascending order">
      <validValue name="STATE" description="The state machine">1</validValue>
      <validValue name="SESSIONS" description="The system state: a SessionTable, each Session by ascending id with its CachedReplies, a TimerTable, each Timer by ascending id, and a Feed">2</validValue>
    </enum>
    <enum name="Outcome" encodingType="uint8">
      <validValue name="APPLIED" description="The payload is the command's reply">0</validValue>
      <validValue name="REJECTED" description="The command was not applied, and the payload is the reason">1</validValue>
      <validValue name="FAILED" description="The state machine threw; there is no payload">2</validValue>
    </enum>
  </types>

  <sbe:message name="SnapshotHeader" id="1" description="The start of the file. A later version may append fields and data">
    <field name="checksum" id="7" type="int32" description="CRC32C of all other bytes of this message, including its message header"/>
    <field name="length" id="8" type="int32" description="Length of this message in bytes, including its message header and its data"/>
    <field name="clusterId" id="1" type="int64" description="Cluster that the state belongs to"/>
    <field name="instance" id="2" type="int64" description="Last instance that was applied"/>
    <field name="clusterTimeNs" id="3" type="int64" description="Cluster time at the instance, in nanoseconds since 1970-01-01T00:00:00Z"/>
    <field name="logBytes" id="4" type="int64" description="Length of the log through the instance in bytes, as the snapshot schedule counts it"/>
    <field name="stateHash" id="5" type="int64" description="Combined hash of the state machine and the system state"/>
    <field name="hashVersion" id="9" type="int32" description="Newest application version of the code that computed stateHash"/>
    <field name="applicationVersion" id="10" type="int32" description="Application version that is active at the instance, and whose format the state has"/>
    <field name="formatVersion" id="12" type="int32" description="Format version that is active at the instance, and whose layout the rest of the file has"/>
    <data name="application" id="11" type="varDataEncoding" description="Name of the application in US-ASCII; empty if none was recorded"/>
    <data name="configuration" id="6" type="varDataEncoding" description="The last Change at or before the instance; empty if there is none"/>
    <data name="histories" id="13" type="varDataEncoding" sinceVersion="7" description="Empty, or int64 numbers: the last published event, the id of the cluster's first history, the salt of its current one, and the id and the last safe event of each history that has ended"/>
  </sbe:message>

  <sbe:message name="SnapshotChunk" id="2" semanticType="Prefix" description="A part of a section. The payload follows">
    <field name="position" id="1" type="int64" description="File offset of this chunk"/>
    <field name="length" id="2" type="int32" description="Length of the payload in bytes"/>
    <field name="section" id="3" type="Section" description="Section that the payload belongs to"/>
    <field name="checksum" id="4" type="int32" description="CRC32C of all other bytes of the chunk, including its payload"/>
  </sbe:message>

  <sbe:message name="SnapshotEnd" id="3" semanticType="Prefix" description="The end marker of the file">
    <field name="position" id="1" type="int64" description="File offset of this marker"/>
    <field name="contentChecksum" id="2" type="int32" description="CRC32C of the entire file before this marker"/>
    <field name="checksum" id="3" type="int32" description="CRC32C of all other bytes of this marker"/>
  </sbe:message>

  <sbe:message name="SessionTable" id="4" semanticType="Headerless" description="Starts the SESSIONS section. It has no message header">
    <field name="pushes" id="2" type="int64" description="Number of messages that the state machine has broadcast to all sessions"/>
    <field name="replyCacheBytes" id="3" type="int64" description="Limit on the cached replies of all sessions, in bytes"/>
    <field name="count" id="1" type="int32" description="Number of sessions that follow"/>
  </sbe:message>

  <sbe:message name="Session" id="5" semanticType="Headerless" description="A client session, without a message header. Its principal in UTF-8, its evicted rejections and its CachedReplies follow">
    <field name="sessionId" id="1" type="int64" description="Session id, derived from the place in the log that opened the session"/>
    <field name="clientId" id="2" type="int64" description="First half of the client's random identifier"/>
    <field name="nonce" id="3" type="int64" description="Second half of the client's random identifier"/>
    <field name="timeoutNs" id="4" type="int64" description="Inactivity in cluster time after which the session may expire, in nanoseconds"/>
    <field name="lastActiveNs" id="5" type="int64" description="Cluster time of the session's last log entry"/>
    <field name="confirmedThrough" id="6" type="int64" description="The client has confirmed the replies up to this sequence number"/>
    <field name="evictedThrough" id="12" type="int64" description="No reply up to this sequence number is cached. It is at least confirmedThrough"/>
    <field name="appliedThrough" id="7" type="int64" description="Sequence number of the last applied command. A CachedReply follows for each command after evictedThrough"/>
    <field name="epoch" id="8" type="int64" description="Highest connection epoch of the session in the log; 0 if there is none"/>
    <field name="pushOffset" id="10" type="int64" description="Messages sent to this session alone, minus the broadcasts before it was opened. Adding SessionTable.pushes gives the number of its last message"/>
    <field name="window" id="9" type="int32" description="Maximum number of in-flight commands"/>
    <field name="principalLength" id="11" type="int32" description="Length of the principal in bytes"/>
    <field name="evictedRejectionsLength" id="13" type="int32" description="Length in bytes of a little-endian bit set. Bit i is set if command confirmedThrough + 1 + i was rejected and then evicted"/>
  </sbe:message>

  <sbe:message name="CachedReply" id="6" semanticType="Headerless" description="Precedes the payload of each cached reply. It has no message header">
    <field name="instance" id="1" type="int64" description="Instance in which the command was chosen"/>
    <field name="length" id="2" type="int32" description="Length of the payload in bytes"/>
    <field name="outcome" id="3" type="Outcome"/>
  </sbe:message>

  <sbe:message name="TimerTable" id="7" semanticType="Headerless" description="Follows the sessions. It has no message header">
    <field name="count" id="1" type="int32" description="Number of timers that follow. Since format version 2, a negative number is the complement of a limit on timers that is not the default, and another TimerTable follows"/>
  </sbe:message>

  <sbe:message name="Timer" id="8" semanticType="Headerless" description="A timer of the state machine, without a message header">
    <field name="timerId" id="1" type="int64" description="The state machine's id for the timer"/>
    <field name="deadlineNs" id="2" type="int64" description="Cluster time at which the timer is due"/>
    <field name="intervalNs" id="3" type="int64" description="Period in nanoseconds, or 0 for a one-shot timer"/>
  </sbe:message>

  <sbe:message name="Output" id="9" semanticType="Headerless" description="Follows the timers. It has no message header">
    <field name="published" id="1" type="int64" description="Sequence number of the last published event, or 0 if there is none"/>
    <field name="hash" id="2" type="int64" description="Running hash of all of the state machine's output"/>
  </sbe:message>
</sbe:messageSchema>
