<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  The records of a node's journal. Every record starts with the Record composite. It holds the checksums of the header and
  the body, and enough of the preceding state to identify a corrupt predecessor. The body of a Vote or Learned record is the
  value, and the body of a SegmentHeader is its remaining fields. A body has no length prefix: see Record.bodyLength.
  Fields that a later version appends to a block are the start of the body, and precede the value.
  The low byte of a block length must be below 128, or Chronicle's reader takes the record for its own wire format.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.synod.codec.journal"
                   id="7004"
                   version="2"
                   semanticVersion="0.1"
                   description="Records of a node's journal"
                   byteOrder="littleEndian">
  <types>
    <composite name="messageHeader" description="SBE message header">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="Record" description="The header of every record">
      <type name="tag" primitiveType="int64" description="The data directory's secret salt plus the record's file offset. A client cannot forge it inside a value"/>
      <type name="recordNumber" primitiveType="int64" description="Consecutive across segments, from 1"/>
      <type name="incarnation" primitiveType="int64" description="Incarnation of the node that wrote the record"/>
      <type name="instance" primitiveType="int64" description="Instance of a vote or learned value; otherwise 0"/>
      <type name="ballot" primitiveType="int64" description="Ballot of a vote, learned value or promise; otherwise 0"/>
      <type name="previousInstance" primitiveType="int64" description="Instance of the previous record"/>
      <type name="previousBallot" primitiveType="int64" description="Ballot of the previous record"/>
      <type name="highestInstance" primitiveType="int64" description="Highest instance of all records up to and including this one"/>
      <type name="promised" primitiveType="int64" description="Highest ballot promised up to and including this record"/>
      <type name="chosenThrough" primitiveType="int64" description="Every instance up to this one is chosen, and its newest earlier record holds the chosen value"/>
      <type name="syncedThrough" primitiveType="int64" description="Number of the last record that was synced when this one was written. It separates a torn tail from corruption at DURABLE"/>
      <type name="bodyLength" primitiveType="int32" description="Length of the body in bytes"/>
      <type name="zeroSectors" primitiveType="int32" description="Number of disk sectors in which the body has only zeros. A sector that never reached the disk raises the count"/>
      <type name="bodyChecksum" primitiveType="int32" description="CRC32C of the body"/>
      <type name="headerChecksum" primitiveType="int32" description="CRC32C of the message header and the preceding fields"/>
    </composite>
  </types>

  <sbe:message name="SegmentHeader" id="1" semanticType="Prefix" description="The first record of a segment">
    <field name="record" id="1" type="Record"/>
    <field name="clusterId" id="2" type="int64" description="Cluster that the node belongs to"/>
    <field name="segment" id="3" type="int32" description="Segment number, which increases across incarnations"/>
    <field name="configuration" id="4" type="int32" description="Number of the node's cluster configuration"/>
    <field name="nodeId" id="5" type="int32" description="Node that wrote the segment"/>
  </sbe:message>

  <sbe:message name="Promise" id="2" semanticType="Prefix" description="A promise never to accept a lower ballot">
    <field name="record" id="1" type="Record"/>
  </sbe:message>

  <sbe:message name="Vote" id="3" semanticType="Prefix" description="A vote. The value follows">
    <field name="record" id="1" type="Record"/>
  </sbe:message>

  <sbe:message name="Learned" id="4" semanticType="Prefix" description="A value that another node reported as chosen. The value follows">
    <field name="record" id="1" type="Record"/>
  </sbe:message>

  <sbe:message name="ChosenThrough" id="5" semanticType="Prefix" description="Records the end of the chosen prefix when no other record would">
    <field name="record" id="1" type="Record"/>
  </sbe:message>

  <sbe:message name="Installed" id="6" semanticType="Prefix" sinceVersion="2" description="An installed snapshot covers every instance up to chosenThrough. Earlier records above the previous chosenThrough need not hold the chosen values">
    <field name="record" id="1" type="Record"/>
  </sbe:message>
</sbe:messageSchema>
