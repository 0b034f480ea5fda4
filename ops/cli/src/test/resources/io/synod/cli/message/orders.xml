<?xml version="1.0" encoding="UTF-8"?>
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="com.acme" id="7" version="1" byteOrder="littleEndian">
  <types>
    <composite name="messageHeader">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <composite name="text">
      <type name="length" primitiveType="uint8"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <composite name="bytes">
      <type name="length" primitiveType="uint8"/>
      <type name="varData" primitiveType="uint8" length="0"/>
    </composite>
    <enum name="Side" encodingType="char">
      <validValue name="BUY">B</validValue>
      <validValue name="SELL">S</validValue>
    </enum>
    <set name="Flags" encodingType="uint8">
      <choice name="hidden">0</choice>
      <choice name="postOnly">2</choice>
    </set>
    <composite name="Price">
      <type name="mantissa" primitiveType="int32"/>
      <type name="exponent" primitiveType="int8" presence="constant">-2</type>
    </composite>
    <composite name="Quote">
      <ref name="side" type="Side"/>
      <ref name="limit" type="Price"/>
    </composite>
    <type name="Symbol" primitiveType="char" length="6"/>
    <type name="Pair" primitiveType="int16" length="2"/>
    <type name="Venue" primitiveType="char" length="4" presence="constant">XNAS</type>
  </types>

  <sbe:message name="Trade" id="1">
    <field name="number" id="1" type="int64"/>
    <field name="quote" id="2" type="Quote" sinceVersion="1"/>
    <data name="note" id="3" type="text" sinceVersion="1"/>
  </sbe:message>

  <sbe:message name="Order" id="2">
    <field name="id" id="1" type="uint64"/>
    <field name="symbol" id="2" type="Symbol"/>
    <field name="side" id="3" type="Side"/>
    <field name="flags" id="4" type="Flags"/>
    <field name="stop" id="5" type="int32" presence="optional"/>
    <field name="ratio" id="6" type="float"/>
    <field name="yield" id="7" type="double" presence="optional"/>
    <field name="range" id="8" type="Pair"/>
    <field name="venue" id="9" type="Venue"/>
    <field name="hedge" id="10" type="Side" presence="constant" valueRef="Side.SELL"/>
    <data name="signature" id="11" type="bytes"/>
  </sbe:message>

  <sbe:message name="Basket" id="3">
    <group name="legs" id="1">
      <field name="size" id="2" type="uint8"/>
      <group name="fills" id="3">
        <field name="size" id="4" type="uint8"/>
      </group>
    </group>
  </sbe:message>
</sbe:messageSchema>
