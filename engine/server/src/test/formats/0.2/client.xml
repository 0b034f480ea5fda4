<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- The messages between a client and a node. engine/docs/reference/client-protocol.md specifies their use. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.synod.codec.client"
                   id="7002"
                   version="1"
                   semanticVersion="0.1"
                   description="Messages between client and node"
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
    <composite name="varAsciiEncoding" description="Length in bytes, followed by US-ASCII text">
      <type name="length" primitiveType="uint32" maxValue="16384"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="US-ASCII"/>
    </composite>
    <enum name="Durability" encodingType="uint8">
      <validValue name="REPLICATED" description="A quorum has the command in mapped memory">1</validValue>
      <validValue name="DURABLE" description="A quorum has synced the command to disk">2</validValue>
    </enum>
    <enum name="RejectCode" encodingType="uint8">
      <validValue name="UNAVAILABLE" description="The node cannot serve this connection now; try another node, or try again later">1</validValue>
      <validValue name="TOO_LONG" description="A command or a frame is longer than the node's maximum">2</validValue>
      <validValue name="SESSION_ENDED" description="The session was closed, or has expired">3</validValue>
      <validValue name="LIMIT" description="A limit on sessions or connections has been reached">4</validValue>
      <validValue name="FENCED" description="A client with a higher epoch has resumed the session">5</validValue>
      <validValue name="MALFORMED" description="The client has violated the protocol">6</validValue>
      <validValue name="NOT_AUTHENTICATED" description="The node does not accept the client's certificate or name">7</validValue>
      <validValue name="NOT_AUTHORISED" description="The client is not authorised for this operation">8</validValue>
    </enum>
    <enum name="ReplyKind" encodingType="uint8">
      <validValue name="COMMAND" description="Replies to the commands in one instance">0</validValue>
      <validValue name="QUERY" description="Query results as of the last applied instance">1</validValue>
      <validValue name="REJECTED_QUERY" description="Rejected queries; the payload is the reason as text">2</validValue>
      <validValue name="REJECTED_COMMAND" description="Commands that are unauthorised or exceed a lowered limit, which are never applied; the payload is the reason as text">3</validValue>
      <validValue name="EVICTED_COMMAND" description="Applied commands whose replies are no longer cached; no payload">4</validValue>
      <validValue name="TOO_LONG_REPLY" description="Applied commands whose replies exceed 1 MiB; the payload is that limit as an int32">5</validValue>
      <validValue name="FAILED_COMMAND" description="Commands at which the state machine threw, so they may be applied in part; the payload is the exception's class name as text, or empty if the reply is resent">6</validValue>
    </enum>
    <enum name="QueryConsistency" encodingType="uint8">
      <validValue name="LINEARIZABLE" description="Reflects every completed command, as confirmed by a quorum">1</validValue>
      <validValue name="LEASE" description="Linearizable, without a round trip if the leader holds a lease">2</validValue>
      <validValue name="STALE" description="Reflects the state of the node, which may be out of date">3</validValue>
    </enum>
  </types>

  <sbe:message name="Authenticate" id="1" description="The client's first message">
    <data name="name" id="1" type="varAsciiEncoding" description="The principal of a client without TLS, of at most 64 characters; may be empty"/>
  </sbe:message>

  <sbe:message name="Connect" id="2" description="Asks the leader to open or resume a session, or any node to serve queries">
    <field name="clientId" id="1" type="int64" description="First half of the session's random identity"/>
    <field name="nonce" id="2" type="int64" description="Second half of the session's random identity"/>
    <field name="sessionId" id="3" type="int64" description="Session to resume; 0 opens a new one"/>
    <field name="epoch" id="4" type="int64" description="Positive fencing token. A client keeps its epoch, and the session's next client has a higher one"/>
    <field name="window" id="5" type="int32" description="Requested maximum of in-flight commands; 0 for a read-only client, which has no session"/>
    <field name="acceptsPushes" id="6" type="uint8" description="1 if the client accepts Push messages, otherwise 0"/>
  </sbe:message>

  <sbe:message name="Commands" id="3" semanticType="Prefix" description="Consecutive commands. They fill the rest of the frame as NEXT_COMMAND entries in the format of the log">
    <field name="sequence" id="1" type="int64" description="Number of the first command in its session, from 1"/>
    <field name="confirmedThrough" id="2" type="int64" description="The client has received the replies to all commands up to this one"/>
  </sbe:message>

  <sbe:message name="Queries" id="4" semanticType="Prefix" blockLength="24" description="Queries, which are not written to the log. They fill the rest of the frame in the same format as in Commands">
    <field name="number" id="1" type="int64" description="Positive number of the first query; the others follow consecutively"/>
    <field name="kind" id="2" type="QueryConsistency" description="Consistency that the results must have"/>
    <field name="minInstance" id="3" type="int64" offset="16" sinceVersion="1" description="If positive, the node may answer as soon as it has applied this instance. The kind is then LINEARIZABLE, for the sake of a node that does not know this field"/>
  </sbe:message>

  <sbe:message name="KeepAlive" id="5" description="Keeps the connection and its session alive, and asks for a KeepAliveAck"/>

  <sbe:message name="Disconnect" id="6" description="Ends the session and the connection"/>

  <sbe:message name="Cluster" id="12" description="Tells the client that it is authenticated, and is repeated if the members change">
    <field name="sessionTimeoutMs" id="1" type="int32" description="The node closes a connection that is silent for this long"/>
    <field name="configuration" id="2" type="int32" description="Number of the configuration, from 1. A client adopts the members only if it is higher than the last one"/>
    <field name="nodeId" id="3" type="uint16" description="Id of the sender"/>
    <data name="members" id="4" type="varAsciiEncoding" description="Comma-separated id=host:port/role, where role is server, proposer, witness or observer"/>
  </sbe:message>

  <sbe:message name="Leader" id="13" description="Names the leader. It also says that the connection is not admitted, or is no longer">
    <field name="ballot" id="1" type="int64" description="The sender's ballot if it leads, otherwise 0. A later leader has a higher ballot"/>
    <field name="leaderId" id="2" type="uint16" description="Id of the leader; 0 if none is known"/>
  </sbe:message>

  <sbe:message name="Connected" id="14" description="Admits the connection. The client then sends all requests that have no reply">
    <field name="sessionId" id="1" type="int64" description="The client's session; 0 for a read-only client"/>
    <field name="ballot" id="2" type="int64" description="The sender's ballot if it leads, otherwise 0"/>
    <field name="appliedThrough" id="3" type="int64" description="Last applied command of the session; 0 if there is none"/>
    <field name="confirmedThrough" id="4" type="int64" description="Replies to the commands after this one are cached"/>
    <field name="pushedThrough" id="5" type="int64" description="Number of the session's last Push before this admission"/>
    <field name="maxCommandLength" id="6" type="int32" description="Maximum length of a command or query in bytes"/>
    <field name="window" id="7" type="int32" description="Maximum number of in-flight commands"/>
    <field name="durability" id="8" type="Durability" description="Level that a command has reached when its reply is sent"/>
  </sbe:message>

  <sbe:message name="Replies" id="15" semanticType="Prefix" blockLength="16" description="Results of one kind from one instance; a Reply follows for each command or query">
    <field name="instance" id="1" type="int64" description="Instance that holds the commands, or the last one that the queries reflect"/>
    <field name="replyCount" id="2" type="int32" description="Entries that follow, from 1"/>
    <field name="kind" id="3" type="ReplyKind" description="Kind of the replies"/>
  </sbe:message>

  <sbe:message name="Reply" id="16" semanticType="Headerless" description="Precedes each reply's payload, without a message header">
    <field name="sequence" id="1" type="int64" description="Number of the command in its session, or of the query"/>
    <field name="payloadLength" id="2" type="int32" description="Bytes of payload that follow: the state machine's reply, without padding to the next multiple of 4"/>
  </sbe:message>

  <sbe:message name="Push" id="17" description="An unsolicited message from the state machine; it may be lost">
    <field name="number" id="1" type="int64" description="Number of the message in its session, from 1 and ascending by one"/>
    <field name="instance" id="2" type="int64" description="Instance in which the state machine sent it"/>
    <data name="payload" id="3" type="varDataEncoding" description="The message"/>
  </sbe:message>

  <sbe:message name="KeepAliveAck" id="18" description="Answers one or more KeepAlives. A node also sends it while it holds back the client's frames">
    <field name="pushedThrough" id="1" type="int64" description="Number of the session's last Push, whether or not it was sent"/>
  </sbe:message>

  <sbe:message name="Rejected" id="19" description="The node's last message before it closes the connection">
    <field name="latestEpoch" id="1" type="int64" description="With FENCED, the session's epoch; otherwise 0"/>
    <field name="reason" id="2" type="RejectCode" description="Reason for the rejection"/>
    <data name="text" id="3" type="varAsciiEncoding" description="The cause and the remedy"/>
  </sbe:message>
</sbe:messageSchema>
