<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Commands, queries, replies and events of the exchange.
  Prices and notional amounts are in units of 0.0001, quantities are in shares, and times are in nanoseconds since 1970-01-01T00:00:00Z.
  No trading command names an account, because the account is the principal of the sender's session.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.synod.examples.exchange.codec"
                   id="7006"
                   version="1"
                   semanticVersion="0.1"
                   description="The exchange's native protocol"
                   byteOrder="littleEndian">
  <types>
    <composite name="messageHeader" description="Template and version of the message that follows">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <composite name="groupSizeEncoding" description="The length of an entry in bytes, and the number of entries">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="numInGroup" primitiveType="uint16"/>
    </composite>
    <type name="AccountName" primitiveType="char" length="32" characterEncoding="US-ASCII" description="A principal, padded with zero bytes"/>
    <type name="ClientOrderId" primitiveType="char" length="40" characterEncoding="US-ASCII" description="Text that the client chooses, padded with zero bytes"/>
    <type name="Label" primitiveType="char" length="16" characterEncoding="US-ASCII" description="Text that the reports of an order repeat, such as FIX's Account, padded with zero bytes"/>
    <type name="RefusedTag" primitiveType="int32" description="0, or a FIX tag that a gateway cannot translate. The request is then rejected as UNSUPPORTED"/>
    <type name="Symbol" primitiveType="int64" description="Eight ASCII characters, padded with spaces"/>
    <type name="RequestId" primitiveType="int64" description="0, or a number above the account's previous request id. Otherwise the command is ignored"/>
    <enum name="Flag" encodingType="uint8">
      <validValue name="NO">0</validValue>
      <validValue name="YES">1</validValue>
    </enum>
    <enum name="Side" encodingType="uint8">
      <validValue name="BUY">0</validValue>
      <validValue name="SELL">1</validValue>
    </enum>
    <enum name="OrderType" encodingType="uint8">
      <validValue name="LIMIT" description="Trades at its price or better">0</validValue>
      <validValue name="MARKET" description="Trades at any price within the band, and must be IOC or FOK">1</validValue>
      <validValue name="POST_ONLY" description="A GTC, GTD or DAY limit order that is rejected if it would trade on entry">2</validValue>
    </enum>
    <enum name="TimeInForce" encodingType="uint8">
      <validValue name="GTC" description="Good till cancelled">0</validValue>
      <validValue name="IOC" description="Immediate or cancel: the quantity that does not trade on entry is cancelled">1</validValue>
      <validValue name="FOK" description="Fill or kill: the order trades completely on entry, or is cancelled without trading">2</validValue>
      <validValue name="GTD" description="Good till date: the order expires at expireTimeNs">3</validValue>
      <validValue name="DAY" description="Like GTD. The sender sets expireTimeNs to the end of its trading day">4</validValue>
    </enum>
    <enum name="SelfTradePrevention" encodingType="uint8" description="Applies if an incoming order reaches a resting order of the same account">
      <validValue name="NONE" description="The orders trade">0</validValue>
      <validValue name="CANCEL_RESTING">1</validValue>
      <validValue name="CANCEL_INCOMING">2</validValue>
      <validValue name="CANCEL_BOTH">3</validValue>
    </enum>
    <enum name="OrderStatus" encodingType="uint8">
      <validValue name="NEW">0</validValue>
      <validValue name="PARTIALLY_FILLED">1</validValue>
      <validValue name="FILLED">2</validValue>
      <validValue name="CANCELLED">3</validValue>
      <validValue name="EXPIRED">4</validValue>
      <validValue name="REJECTED" description="The order was rejected or is unknown">5</validValue>
    </enum>
    <enum name="ExecType" encodingType="uint8">
      <validValue name="NEW">0</validValue>
      <validValue name="TRADE">1</validValue>
      <validValue name="REPLACED">2</validValue>
      <validValue name="CANCELLED">3</validValue>
      <validValue name="EXPIRED">4</validValue>
      <validValue name="REJECTED">5</validValue>
      <validValue name="CANCEL_REJECTED">6</validValue>
      <validValue name="REPLACE_REJECTED">7</validValue>
      <validValue name="STATUS" description="Answers a resent request, or an OrderQuery. For a query, its sequence is that of the account's latest report">8</validValue>
    </enum>
    <enum name="Reason" encodingType="uint8" description="The reason for a rejection, or for a cancellation that the client did not request">
      <validValue name="NONE">0</validValue>
      <validValue name="MALFORMED" description="The header, the length or an enum value is invalid">1</validValue>
      <validValue name="NOT_AUTHORISED" description="Only the operator may do this">2</validValue>
      <validValue name="UNKNOWN_ACCOUNT" description="The operator has not defined an account for the principal">3</validValue>
      <validValue name="DUPLICATE_REQUEST" description="The request id is not above the account's previous one">4</validValue>
      <validValue name="UNKNOWN_SYMBOL">6</validValue>
      <validValue name="HALTED">7</validValue>
      <validValue name="UNKNOWN_ORDER">8</validValue>
      <validValue name="ORDER_CLOSED" description="The order has been filled or cancelled, or has expired">9</validValue>
      <validValue name="DUPLICATE_CLIENT_ORDER_ID">10</validValue>
      <validValue name="MISSING_CLIENT_ORDER_ID">11</validValue>
      <validValue name="INVALID_PRICE" description="The price is not a multiple of the tick size, or a market order has one">12</validValue>
      <validValue name="PRICE_BAND" description="The price is outside the band">13</validValue>
      <validValue name="INVALID_QUANTITY" description="The quantity is not a multiple of the lot size, is too large, or is not positive">14</validValue>
      <validValue name="INVALID_TIME_IN_FORCE" description="The expiry time has passed, or the time in force does not suit the expiry time, the order type or a replace">15</validValue>
      <validValue name="WOULD_TRADE" description="A post-only order crosses the book">16</validValue>
      <validValue name="ORDER_QUANTITY_LIMIT">17</validValue>
      <validValue name="OPEN_ORDER_LIMIT">18</validValue>
      <validValue name="POSITION_LIMIT">19</validValue>
      <validValue name="NOTIONAL_LIMIT">20</validValue>
      <validValue name="THROTTLED" description="A recent FOK order of the account examined many orders without trading">21</validValue>
      <validValue name="NO_LIQUIDITY" description="An IOC, FOK or market order could not be filled">22</validValue>
      <validValue name="SELF_TRADE">23</validValue>
      <validValue name="DISCONNECTED" description="The session that entered the order has ended">24</validValue>
      <validValue name="INVALID_ARGUMENT" description="A limit, a definition, a count or a time is out of range">25</validValue>
      <validValue name="NO_CAPACITY" description="The exchange has no memory for this account or instrument, or the account has used its share of the open orders or of the day's history">26</validValue>
      <validValue name="TERMS_MISMATCH" description="A cancel or replace repeats a term that differs from the order's">27</validValue>
      <validValue name="UNSUPPORTED" description="The request has a refusedTag">28</validValue>
      <validValue name="SWEEP_LIMIT" description="The account's orders have reached too many resting orders at once">40</validValue>
      <validValue name="ORDER_VALUE_LIMIT">50</validValue>
      <validValue name="SUSPENDED" description="The operator has suspended the account">52</validValue>
      <validValue name="OPERATOR" description="The operator has cancelled the order">53</validValue>
      <validValue name="ACCOUNT_IN_USE" description="The account has open orders or positions">54</validValue>
    </enum>
    <set name="Limits" encodingType="uint8">
      <choice name="maxOrderQuantity">0</choice>
      <choice name="maxPosition">1</choice>
      <choice name="maxNotional">2</choice>
      <choice name="maxOpenOrders">3</choice>
      <choice name="maxOrderValue">4</choice>
      <choice name="maxMessageRate">5</choice>
    </set>
  </types>

  <!-- The commands of an account. The reply to every command is a Result. -->
  <sbe:message name="NewOrder" id="1">
    <field name="requestId" id="1" type="RequestId"/>
    <field name="clientOrderId" id="2" type="ClientOrderId"/>
    <field name="symbol" id="3" type="Symbol"/>
    <field name="price" id="4" type="int64" description="0 for a market order"/>
    <field name="quantity" id="5" type="int64"/>
    <field name="expireTimeNs" id="6" type="int64" description="0 unless the order is GTD or DAY"/>
    <field name="side" id="7" type="Side"/>
    <field name="orderType" id="8" type="OrderType"/>
    <field name="timeInForce" id="9" type="TimeInForce"/>
    <field name="selfTradePrevention" id="10" type="SelfTradePrevention"/>
    <field name="cancelOnDisconnect" id="11" type="Flag" description="Cancels the order when the sender's session is closed or expires"/>
    <field name="possResend" id="12" type="Flag" description="If YES, a clientOrderId that is in use is answered with a STATUS instead of a rejection"/>
    <field name="label" id="13" type="Label"/>
  </sbe:message>

  <sbe:message name="CancelOrder" id="2" description="The orderId, symbol, side and label must be the order's, unless they are 0, null or empty">
    <field name="requestId" id="1" type="RequestId"/>
    <field name="clientOrderId" id="2" type="ClientOrderId" description="The order's new id, or empty to keep the current one"/>
    <field name="origClientOrderId" id="3" type="ClientOrderId" description="Any id that the order or a request for it has had"/>
    <field name="orderId" id="4" type="int64"/>
    <field name="symbol" id="5" type="Symbol"/>
    <field name="label" id="6" type="Label"/>
    <field name="refusedTag" id="7" type="RefusedTag"/>
    <field name="side" id="8" type="Side" presence="optional"/>
    <field name="possResend" id="9" type="Flag" description="If YES, a clientOrderId that is in use is answered with a STATUS instead of a rejection"/>
  </sbe:message>

  <sbe:message name="ReplaceOrder" id="3" description="The order keeps its time priority only if the price is unchanged and the quantity does not grow. The orderType and the terms of CancelOrder cannot change">
    <field name="requestId" id="1" type="RequestId"/>
    <field name="clientOrderId" id="2" type="ClientOrderId" description="The order's new id, or empty to keep the current one"/>
    <field name="origClientOrderId" id="3" type="ClientOrderId" description="Any id that the order or a request for it has had"/>
    <field name="price" id="4" type="int64"/>
    <field name="quantity" id="5" type="int64" description="The new total quantity, including the filled quantity. If that much is filled already, the order ends as FILLED"/>
    <field name="orderId" id="6" type="int64"/>
    <field name="symbol" id="7" type="Symbol"/>
    <field name="label" id="8" type="Label"/>
    <field name="refusedTag" id="9" type="RefusedTag"/>
    <field name="side" id="10" type="Side" presence="optional"/>
    <field name="possResend" id="11" type="Flag" description="If YES, a clientOrderId that is in use is answered with a STATUS instead of a rejection"/>
    <field name="orderType" id="12" type="OrderType" presence="optional"/>
    <field name="timeInForce" id="13" type="TimeInForce" presence="optional" description="The new GTC, GTD or DAY, or null to keep it and the expiry time"/>
    <field name="expireTimeNs" id="14" type="int64" description="0 unless timeInForce is GTD or DAY"/>
  </sbe:message>

  <sbe:message name="MassCancel" id="4" description="Cancels open orders of the account">
    <field name="requestId" id="1" type="RequestId"/>
    <field name="symbol" id="2" type="Symbol" description="0 for all instruments"/>
    <field name="side" id="3" type="Side" presence="optional" description="Null for both sides"/>
  </sbe:message>

  <sbe:message name="Subscribe" id="5" description="Has the account's future reports pushed to this session, and to no other"/>

  <sbe:message name="SetDayEnd" id="6" description="Sets when the account's trading days end. The exchange then forgets the ids of the account's closed orders">
    <field name="secondOfDay" id="1" type="int32" description="From 0 to 86399 in UTC, or -1 to end only the current day, at once. A new account has 86399"/>
  </sbe:message>

  <sbe:message name="Supersede" id="7" description="Ends the session that sent the account's previous Supersede, so that none of its commands can be applied later"/>

  <!-- The commands of the operator. -->
  <sbe:message name="DefineAccount" id="11" description="Opens an account or changes its limits">
    <field name="name" id="1" type="AccountName"/>
    <field name="maxOrderQuantity" id="2" type="int64"/>
    <field name="maxPosition" id="3" type="int64"/>
    <field name="maxNotional" id="4" type="int64"/>
    <field name="maxOpenOrders" id="5" type="int32"/>
    <field name="maxOrderValue" id="7" type="int64"/>
    <field name="maxMessageRate" id="8" type="int32"/>
    <field name="keep" id="9" type="Limits" description="The limits that stay as they are if the account exists"/>
  </sbe:message>

  <sbe:message name="DefineInstrument" id="12" description="Lists an instrument, or moves its price band and cancels the orders outside it">
    <field name="symbol" id="1" type="Symbol"/>
    <field name="tickSize" id="2" type="int64"/>
    <field name="lotSize" id="3" type="int64"/>
    <field name="lowPrice" id="4" type="int64"/>
    <field name="highPrice" id="5" type="int64"/>
  </sbe:message>

  <sbe:message name="SetHalted" id="13" description="Halts or resumes an instrument. During a halt, orders can only be cancelled">
    <field name="symbol" id="1" type="Symbol"/>
    <field name="halted" id="2" type="Flag"/>
  </sbe:message>

  <sbe:message name="SetSuspended" id="14" description="Suspends or resumes an account. A suspension cancels its orders and rejects new ones">
    <field name="name" id="1" type="AccountName"/>
    <field name="suspended" id="2" type="Flag"/>
  </sbe:message>

  <sbe:message name="KillOrders" id="15" description="Cancels open orders of any account">
    <field name="name" id="1" type="AccountName"/>
    <field name="symbol" id="2" type="Symbol" description="0 for all instruments"/>
    <field name="orderId" id="3" type="int64" description="0 for all orders"/>
  </sbe:message>

  <sbe:message name="CloseAccount" id="16" description="Removes an account that has no open orders, and frees its memory">
    <field name="name" id="1" type="AccountName"/>
    <field name="force" id="2" type="Flag" description="Discards the positions, which otherwise prevent the closing, and the day's client order ids"/>
  </sbe:message>

  <sbe:message name="SetCapacity" id="17" description="Sets the heap that the exchange may occupy. The sender must first check that it fits the JVM of every node">
    <field name="heapBytes" id="1" type="int64" description="At least the initial heap and what the busiest day has needed, and at most 1 TiB"/>
  </sbe:message>

  <!-- Queries. If one fails, its result is a Result with the reason. -->
  <sbe:message name="OrderQuery" id="21" description="Returns an ExecutionReport of type STATUS">
    <field name="clientOrderId" id="1" type="ClientOrderId"/>
  </sbe:message>

  <sbe:message name="AccountQuery" id="23" description="Returns AccountState">
    <field name="name" id="1" type="AccountName" description="Empty for the sender's account. Only the operator may name another"/>
  </sbe:message>

  <sbe:message name="DepthQuery" id="24" description="Returns Depth">
    <field name="symbol" id="1" type="Symbol"/>
    <field name="levels" id="2" type="int32" description="The maximum number of levels per side, from 1 to 256"/>
  </sbe:message>

  <sbe:message name="InstrumentsQuery" id="25" description="Returns Instruments"/>

  <sbe:message name="CapacityQuery" id="26" description="Returns Capacity to the operator"/>

  <sbe:message name="AccountsQuery" id="28" description="Returns Accounts to the operator">
    <field name="cursor" id="1" type="int32" description="0, or the nextCursor of the previous result"/>
  </sbe:message>

  <sbe:message name="OpenOrdersQuery" id="29" description="Returns OpenOrders">
    <field name="name" id="1" type="AccountName" description="As in AccountQuery"/>
    <field name="cursor" id="2" type="int32" description="0, or the nextCursor of the previous result"/>
  </sbe:message>

  <sbe:message name="BookPageQuery" id="30" description="Returns BookPage">
    <field name="cursor" id="1" type="int64" description="0 for the first page, or the nextCursor of the previous one"/>
  </sbe:message>

  <!-- Replies and events. -->
  <sbe:message name="Result" id="31" description="Summarises a command. The details are in the execution reports">
    <field name="orderId" id="1" type="int64" description="The command's order, or 0"/>
    <field name="filledQuantity" id="2" type="int64" description="The order's filled quantity after the command"/>
    <field name="leavesQuantity" id="3" type="int64" description="The order's open quantity after the command"/>
    <field name="lastSequence" id="4" type="int64" description="The account's latest report after the command, or 0"/>
    <field name="reason" id="5" type="Reason" description="NONE if the command was accepted"/>
  </sbe:message>

  <sbe:message name="ExecutionReport" id="32" description="A change of one order, and the order's state after it. In the event feed, only its account and the operator can read it">
    <field name="sequence" id="1" type="int64" description="Consecutive within the account, from 1"/>
    <field name="timeNs" id="2" type="int64" description="Cluster time"/>
    <field name="orderId" id="3" type="int64" description="Assigned by the exchange, or 0 if the order was rejected or is unknown. The rejection of a duplicate id describes the order that has the id"/>
    <field name="clientOrderId" id="4" type="ClientOrderId"/>
    <field name="origClientOrderId" id="5" type="ClientOrderId" description="The order's id before a CancelOrder or ReplaceOrder, or the other id by which a STATUS was requested. Otherwise empty"/>
    <field name="reference" id="6" type="int64" description="The order's reference number in the market data. It changes if the order loses its priority"/>
    <field name="symbol" id="7" type="Symbol" description="0 if the order is unknown"/>
    <field name="price" id="8" type="int64" description="The limit price. For an accepted market order, it is the edge of the band"/>
    <field name="quantity" id="9" type="int64"/>
    <field name="filledQuantity" id="10" type="int64"/>
    <field name="filledNotional" id="11" type="int64" description="The sum of price times quantity of all fills"/>
    <field name="leavesQuantity" id="12" type="int64"/>
    <field name="tradeId" id="13" type="int64" description="The same in both accounts' reports and in the market data. 0 unless the type is TRADE"/>
    <field name="lastPrice" id="14" type="int64" description="The price of the trade, or 0"/>
    <field name="lastQuantity" id="15" type="int64" description="The quantity of the trade, or 0"/>
    <field name="execType" id="16" type="ExecType"/>
    <field name="status" id="17" type="OrderStatus"/>
    <field name="reason" id="18" type="Reason"/>
    <field name="side" id="19" type="Side"/>
    <field name="orderType" id="20" type="OrderType"/>
    <field name="timeInForce" id="21" type="TimeInForce"/>
    <field name="aggressor" id="22" type="Flag" description="YES if the order removed liquidity in this trade"/>
    <field name="expireTimeNs" id="23" type="int64"/>
    <field name="label" id="24" type="Label"/>
    <field name="refusedTag" id="25" type="RefusedTag"/>
    <field name="eventNumber" id="26" type="int64" description="The report's number in the event feed. For a query, it is the feed's latest number"/>
    <field name="account" id="27" type="AccountName"/>
  </sbe:message>

  <sbe:message name="MarketData" id="33" description="A public event. One message of ITCH 5.0 follows it">
    <field name="sequence" id="1" type="int64" description="The MoldUDP64 sequence number, which is consecutive from 1"/>
  </sbe:message>

  <sbe:message name="AccountState" id="34">
    <field name="lastRequestId" id="1" type="int64"/>
    <field name="lastSequence" id="3" type="int64" description="The account's latest report, or 0"/>
    <field name="openNotional" id="4" type="int64"/>
    <field name="maxOrderQuantity" id="5" type="int64"/>
    <field name="maxPosition" id="6" type="int64"/>
    <field name="maxNotional" id="7" type="int64"/>
    <field name="maxOpenOrders" id="8" type="int32"/>
    <field name="openOrders" id="10" type="int32"/>
    <field name="maxOrderValue" id="12" type="int64"/>
    <field name="maxMessageRate" id="13" type="int32"/>
    <field name="suspended" id="14" type="Flag"/>
    <field name="name" id="15" type="AccountName"/>
    <field name="lastEvent" id="16" type="int64" description="The number of the latest event of the whole feed"/>
    <field name="dayEndNs" id="17" type="int64" description="The end of the account's trading day"/>
    <field name="remainingIds" id="18" type="int32" description="About how many more client order ids the account can use today, if no other account uses any"/>
    <field name="usedIds" id="19" type="int32" description="The ids of the day, except the current ids of open orders"/>
    <group name="positions" id="11" dimensionType="groupSizeEncoding" description="The instruments with a position or an open order">
      <field name="symbol" id="1" type="Symbol"/>
      <field name="netQuantity" id="2" type="int64" description="Bought minus sold"/>
      <field name="openBuyQuantity" id="3" type="int64"/>
      <field name="openSellQuantity" id="4" type="int64"/>
    </group>
  </sbe:message>

  <sbe:message name="Depth" id="35">
    <field name="symbol" id="1" type="Symbol"/>
    <group name="levels" id="2" dimensionType="groupSizeEncoding" description="The bids and then the asks, each with the best price first">
      <field name="price" id="1" type="int64"/>
      <field name="quantity" id="2" type="int64"/>
      <field name="orders" id="3" type="int32"/>
      <field name="side" id="4" type="Side"/>
    </group>
  </sbe:message>

  <sbe:message name="Instruments" id="36">
    <group name="entries" id="1" dimensionType="groupSizeEncoding" description="In the order of listing. The first has ITCH stock locate 1">
      <field name="symbol" id="1" type="Symbol"/>
      <field name="tickSize" id="2" type="int64"/>
      <field name="lotSize" id="3" type="int64"/>
      <field name="lowPrice" id="4" type="int64"/>
      <field name="highPrice" id="5" type="int64"/>
      <field name="halted" id="6" type="Flag"/>
    </group>
  </sbe:message>

  <sbe:message name="Capacity" id="37">
    <field name="heapBytes" id="1" type="int64" description="The heap that the exchange may occupy"/>
    <field name="jvmHeapBytes" id="2" type="int64" description="The maximum heap of the node that answers"/>
    <field name="usedPercent" id="3" type="int32" description="The room that the ids of the day take. Busy accounts are refused from 100 on"/>
  </sbe:message>

  <sbe:message name="Accounts" id="38">
    <field name="nextCursor" id="1" type="int32" description="0 if this is the last page"/>
    <group name="entries" id="2" dimensionType="groupSizeEncoding">
      <field name="name" id="1" type="AccountName"/>
      <field name="openOrders" id="2" type="int32"/>
      <field name="suspended" id="3" type="Flag"/>
    </group>
  </sbe:message>

  <sbe:message name="OpenOrders" id="39">
    <field name="nextCursor" id="1" type="int32" description="0 if this is the last page"/>
    <group name="entries" id="2" dimensionType="groupSizeEncoding" description="In no particular order">
      <field name="orderId" id="1" type="int64"/>
      <field name="clientOrderId" id="2" type="ClientOrderId"/>
      <field name="symbol" id="3" type="Symbol"/>
      <field name="price" id="4" type="int64"/>
      <field name="leavesQuantity" id="5" type="int64"/>
      <field name="side" id="6" type="Side"/>
    </group>
  </sbe:message>

  <sbe:message name="BookPage" id="40" description="A part of the public books. An order that rests while all pages are read is on exactly one of them">
    <field name="lastEvent" id="1" type="int64" description="The number of the last event that the page reflects"/>
    <field name="lastSequence" id="6" type="int64" description="The sequence of the last market data message among these events"/>
    <field name="timeNs" id="2" type="int64" description="Cluster time"/>
    <field name="nextCursor" id="3" type="int64" description="0 on the last page"/>
    <group name="orders" id="4" dimensionType="groupSizeEncoding" description="In a sequence that does not depend on their owners">
      <field name="reference" id="1" type="int64"/>
      <field name="price" id="2" type="int32"/>
      <field name="shares" id="3" type="int32"/>
      <field name="stockLocate" id="4" type="uint16"/>
    </group>
    <group name="instruments" id="5" dimensionType="groupSizeEncoding" description="Empty except on the last page. The first has stock locate 1">
      <field name="symbol" id="1" type="Symbol"/>
      <field name="lotSize" id="2" type="int32"/>
      <field name="bestBid" id="3" type="int32" description="-1 if there is no bid. Orders with a higher price sell, and the others buy"/>
      <field name="halted" id="4" type="Flag"/>
    </group>
  </sbe:message>
</sbe:messageSchema>
