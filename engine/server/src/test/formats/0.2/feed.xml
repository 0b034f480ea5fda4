<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Messages between a subscriber of the event feed and a node. On TCP, each follows its length as an int32.
  engine/docs/reference/client-protocol.md describes the conversation.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.synod.codec.feed"
                   id="7005"
                   version="1"
                   semanticVersion="0.1"
                   description="Messages of the event feed"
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
    <set name="RequestFlags" encodingType="uint8">
      <choice name="follow" description="Send all stored and then all live events, instead of one page">0</choice>
      <choice name="member" description="The caller is a member that fetches the events it has missed">1</choice>
    </set>
    <enum name="RefusalCode" encodingType="uint8">
      <validValue name="DENIED" description="The caller may not read the feed">1</validValue>
      <validValue name="UNAVAILABLE" description="The node cannot serve the caller now; another node or a later attempt may">2</validValue>
      <validValue name="MALFORMED" description="The caller has broken the protocol">3</validValue>
    </enum>
  </types>

  <sbe:message name="Request" id="1" description="Subscriber to node: asks for events">
    <field name="from" id="1" type="int64" description="Number of the first event, or 0 for the next one that the node stores"/>
    <field name="flags" id="2" type="RequestFlags"/>
    <field name="historyId" id="4" type="int64" sinceVersion="1" description="History of the events before from, or 0 if the subscriber knows none"/>
    <data name="name" id="3" type="varDataEncoding" description="The principal of a subscriber without TLS, of at most 64 ASCII characters; may be empty"/>
  </sbe:message>

  <sbe:message name="KeepAlive" id="2" description="Subscriber to node: keeps the connection open">
  </sbe:message>

  <sbe:message name="Refusal" id="4" description="Node to subscriber: the last message of a connection">
    <field name="code" id="1" type="RefusalCode"/>
    <data name="reason" id="2" type="varDataEncoding" description="UTF-8 text for the user"/>
  </sbe:message>

  <sbe:message name="Members" id="5" description="Node to subscriber: the members that have a state machine, and the history of the events that follow">
    <field name="configuration" id="1" type="int32" description="Number of the configuration; the highest one is current"/>
    <field name="historyId" id="3" type="int64" sinceVersion="1" description="History of the events that follow"/>
    <field name="lastSafeEvent" id="4" type="int64" sinceVersion="1" description="Last event of the connection's previous history for which the cluster can vouch; 2^63 - 1 for all"/>
    <data name="members" id="2" type="varDataEncoding" description="ID=HOST:PORT for each, separated by commas"/>
  </sbe:message>

  <sbe:message name="Event" id="6" description="Node to subscriber: an event that the state machine has published">
    <field name="number" id="1" type="int64" description="Number of the event in the cluster, from 1 and ascending by one"/>
    <field name="clusterTimeNs" id="2" type="int64" description="Cluster time of the event, in nanoseconds since 1970-01-01T00:00:00Z"/>
    <data name="payload" id="3" type="varDataEncoding" description="The event"/>
  </sbe:message>

  <sbe:message name="Position" id="7" description="Node to subscriber: the end of a page, or a heartbeat">
    <field name="next" id="1" type="int64" description="The node has sent all requested events below this number that it has"/>
  </sbe:message>
</sbe:messageSchema>
