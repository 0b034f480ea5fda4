<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Messages with which a node exports its chosen log and its snapshots, for example to an archiver. On TCP, each follows
  its length as an int32. The node speaks first, with an ExportStatus or an ExportRefusal.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.synod.codec.export"
                   id="7008"
                   version="0"
                   semanticVersion="0.1"
                   description="Messages of the export service"
                   byteOrder="littleEndian">
  <types>
    <composite name="messageHeader" description="Template and version of the message that follows">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="varDataEncoding" description="Length in bytes, followed by the data">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <composite name="varStringEncoding" description="Length in bytes, followed by the text">
      <type name="length" primitiveType="uint32" maxValue="1073741824"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <type name="Flag" primitiveType="uint8" maxValue="1" description="1 for true, 0 for false"/>
  </types>

  <sbe:message name="ExportRefusal" id="1" description="Node to subscriber: the last message of a connection">
    <data name="reason" id="1" type="varStringEncoding" description="Cause and remedy"/>
  </sbe:message>

  <sbe:message name="ExportStatus" id="2" description="Node to subscriber: the node's part of the log">
    <field name="compactedThrough" id="1" type="int64" description="The node has no value up to this instance"/>
    <field name="appliedThrough" id="2" type="int64" description="Last applied instance"/>
    <field name="chosenThrough" id="3" type="int64" description="Last instance of the chosen prefix"/>
    <field name="leader" id="4" type="Flag" description="The node leads"/>
    <field name="storedSnapshot" id="6" type="int64" description="If the node takes no snapshot for a subscriber, the instance of its newest one, or 0 for none; otherwise -1"/>
    <data name="cluster" id="5" type="varDataEncoding" description="A Description of control.xml, with its length in front"/>
  </sbe:message>

  <sbe:message name="ArchiveReport" id="3" description="Subscriber to node: reports progress, and asks for another status">
    <field name="archivedThrough" id="1" type="int64" description="Last archived instance, or -1 for no report"/>
    <field name="gaps" id="2" type="int64" description="Number of unacknowledged gaps in the archive"/>
  </sbe:message>

  <sbe:message name="ReadValues" id="4" description="Subscriber to node: asks for values, for as long as the connection lasts">
    <field name="after" id="1" type="int64" description="Instance before the first value"/>
  </sbe:message>

  <sbe:message name="ValueRun" id="5" description="Node to subscriber: consecutive values, or none as a heartbeat">
    <field name="after" id="1" type="int64" description="Instance before the first value"/>
    <data name="values" id="2" type="varDataEncoding" description="Each value follows its length as an int32"/>
  </sbe:message>

  <sbe:message name="ReadSnapshot" id="6" description="Subscriber to node: asks for a snapshot">
    <field name="minInstance" id="1" type="int64" description="The node takes a snapshot if its newest is before this instance"/>
  </sbe:message>

  <sbe:message name="FilePart" id="7" description="Node to subscriber: the next bytes of the snapshot's file, or none as a heartbeat">
    <field name="fileLength" id="1" type="int64" description="Length of the whole file, or 0 in a heartbeat"/>
    <data name="bytes" id="2" type="varDataEncoding" description="The part"/>
  </sbe:message>
</sbe:messageSchema>
