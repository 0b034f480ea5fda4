<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Messages between members on TCP. Each follows its length as an int32. A connection carries one request and one answer.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.synod.codec.control"
                   id="7007"
                   version="0"
                   semanticVersion="0.1"
                   description="Messages of control connections"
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

  <sbe:message name="Link" id="1" description="Request and answer: opens a control connection">
    <field name="from" id="1" type="uint16" description="Id of the sender"/>
    <field name="to" id="2" type="uint16" description="Id of the receiver"/>
    <field name="associationId" id="3" type="int32" description="Selects the key at the receiver of a datagram"/>
    <data name="key" id="4" type="varDataEncoding" description="The sender's secret, from which the keys for datagrams are derived, or empty if they are not encrypted"/>
  </sbe:message>

  <sbe:message name="Describe" id="2" description="Request: asks for a Description">
    <field name="number" id="1" type="int32" description="Number of the caller's confirmed configuration"/>
    <field name="callerId" id="2" type="uint16" description="0 if the caller has no id"/>
    <data name="address" id="3" type="varStringEncoding" description="The caller's advertised address, or empty if it does not run"/>
  </sbe:message>

  <sbe:message name="Description" id="3" description="Answer: what a running node knows about its cluster">
    <field name="clusterId" id="1" type="int64" description="Not negative"/>
    <field name="settled" id="2" type="Flag" description="The latest configuration is known to have chosen a value"/>
    <field name="ready" id="3" type="Flag" description="The node is ready"/>
    <data name="application" id="6" type="varStringEncoding" description="Name of the application"/>
    <data name="origin" id="7" type="varDataEncoding" description="The first configuration with the founders' disk ids, as a Change of log.xml"/>
    <data name="latest" id="8" type="varDataEncoding" description="The newest configuration that is known to be chosen, as a Change of log.xml"/>
  </sbe:message>

  <sbe:message name="Unlisted" id="4" description="Answer: the caller's certificate names no member">
    <field name="fingerprint" id="1" type="int32" description="Fingerprint of the cluster's bootstrap settings"/>
    <field name="removed" id="2" type="Flag" description="The cluster has removed the caller's id"/>
  </sbe:message>

  <sbe:message name="Bootstrap" id="5" description="Request: asks a waiting member for its Ticket">
    <field name="order" id="1" type="Flag" description="The member shall also bootstrap"/>
  </sbe:message>

  <sbe:message name="Ticket" id="6" description="Answer: the process has no data and waits for the order to bootstrap">
    <field name="settingsChecksum" id="1" type="int32" description="Covers the settings other than members on which all nodes must agree"/>
    <field name="nodeId" id="2" type="uint16" description="Id of the sender"/>
    <data name="members" id="4" type="varStringEncoding" description="The setting members, without the roles"/>
  </sbe:message>

  <sbe:message name="ControlRefusal" id="7" description="Answer: the request is not allowed or not understood">
    <data name="reason" id="1" type="varStringEncoding" description="Cause and remedy"/>
  </sbe:message>
</sbe:messageSchema>
