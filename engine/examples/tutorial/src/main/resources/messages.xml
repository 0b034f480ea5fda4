<?xml version="1.0" encoding="UTF-8"?>
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="com.example.ledger.codec" id="1" version="0" byteOrder="littleEndian">
  <types>
    <composite name="messageHeader">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="varString">
      <type name="length" primitiveType="uint16"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/>
    </composite>
    <enum name="Status" encodingType="uint8">
      <validValue name="OK">0</validValue>
      <validValue name="INVALID">1</validValue>
      <validValue name="INSUFFICIENT_FUNDS">2</validValue>
      <validValue name="OVER_DAILY_LIMIT">3</validValue>
      <validValue name="OVER_BALANCE_LIMIT">4</validValue>
    </enum>
  </types>

  <sbe:message name="Payment" id="1" description="Command: a deposit, or a withdrawal if negative">
    <field name="amount" id="1" type="int64"/>
  </sbe:message>

  <sbe:message name="GetBalance" id="2" description="Query: the sender's own balance"/>

  <sbe:message name="Result" id="3" description="Reply to a command or query">
    <field name="balance" id="1" type="int64"/>
    <field name="status" id="2" type="Status"/>
  </sbe:message>

  <sbe:message name="AccountState" id="4" description="Published event">
    <field name="balance" id="1" type="int64"/>
    <field name="withdrawnToday" id="2" type="int64"/>
    <data name="owner" id="3" type="varString"/>
  </sbe:message>
</sbe:messageSchema>
