<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!--
  Messages between a client and a node: ingress (client to node), egress (node to client) and the event feed (node to
  subscribers). Every message starts with a FrameHeader. A receiver verifies its checksum and cluster id before it
  trusts any other field.
-->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe"
                   package="io.synod.codec.internal.client"
                   id="7002"
                   version="6"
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
      <type name="length" primitiveType="uint32" maxValue="4096"/>
      <type name="varData" primitiveType="uint8" length="0" characterEncoding="US-ASCII"/>
    </composite>
    <composite name="FrameHeader" description="Checksum and cluster id of the message">
      <type name="checksum" primitiveType="int32" description="CRC32C of all other bytes of the message; at this offset in every version, as in peer messages"/>
      <type name="groupId" primitiveType="uint8" description="Paxos group within the cluster. There is only group 0; messages of other groups are dropped"/>
      <type name="reserved1" primitiveType="uint8" description="0; readers ignore it"/>
      <type name="reserved2" primitiveType="uint16" description="0; readers ignore it"/>
      <type name="clusterId" primitiveType="int64" description="Cluster that the message is meant for"/>
    </composite>
    <enum name="Durability" encodingType="uint8">
      <validValue name="REPLICATED" description="A quorum has the command in mapped memory">1</validValue>
      <validValue name="DURABLE" description="A quorum has synced the command to disk">2</validValue>
    </enum>
    <enum name="RejectCode" encodingType="uint8">
      <validValue name="OTHER_CLUSTER" description="The node belongs to another cluster">1</validValue>
      <validValue name="TOO_LONG" description="The command is longer than the cluster's maximum">2</validValue>
      <validValue name="SESSION_ENDED" description="The session was closed, or has expired">3</validValue>
      <validValue name="SESSION_LIMIT" description="The cluster has reached its maximum number of sessions">4</validValue>
      <validValue name="VERSION" description="The node does not support the client's protocol version">5</validValue>
      <validValue name="NO_STATE" description="The node is a witness and has no state to query">6</validValue>
      <validValue name="NOT_AUTHENTICATED" description="The node could not authenticate the client">7</validValue>
      <validValue name="NOT_AUTHORISED" description="The client is not authorised for this operation">8</validValue>
    </enum>
    <enum name="ReplyKind" encodingType="uint8">
      <validValue name="COMMAND" description="Replies to the commands in one instance">0</validValue>
      <validValue name="QUERY" description="Query results as of the last applied instance">1</validValue>
      <validValue name="REJECTED_QUERY" description="Rejected queries; the payload is the reason as text">2</validValue>
      <validValue name="REJECTED_COMMAND" description="Commands that are unauthorised or exceed a lowered limit, which are never applied; the payload is the reason as text">3</validValue>
      <validValue name="EVICTED_COMMAND" description="Applied commands whose replies are no longer cached; no payload">4</validValue>
      <validValue name="TOO_LONG_REPLY" description="Applied commands whose replies exceed max.reply.length; the payload is that limit as an int32">5</validValue>
    </enum>
    <enum name="QueryConsistency" encodingType="uint8">
      <validValue name="LINEARIZABLE" description="Reflects every completed command, as confirmed by a quorum">1</validValue>
      <validValue name="LEASE" description="Linearizable, without a round trip if the leader holds a lease">2</validValue>
      <validValue name="STALE" description="Reflects the state of the node, which may be out of date">3</validValue>
    </enum>
  </types>

  <sbe:message name="Connect" id="1" description="Requests a connection; the client repeats it until it is answered">
    <field name="frameHeader" id="100" type="FrameHeader"/>
    <field name="clientId" id="2" type="int64" description="First half of the client's random identity; responses echo it"/>
    <field name="nonce" id="3" type="int64" description="Second half of the client's random identity; no response reveals it"/>
    <field name="sessionId" id="4" type="int64" description="Session to continue; 0 opens a new one"/>
    <field name="epoch" id="5" type="int64" description="Connection epoch, a fencing token that rises with each new connection. Responses echo it"/>
    <field name="window" id="6" type="int32" description="Requested maximum of in-flight commands; 0 for a read-only client, which has no session and queries this node"/>
    <field name="acceptsPushes" id="8" type="uint8" description="1 if the client accepts Push messages, otherwise 0"/>
    <field name="challengeId" id="9" type="int32" description="Challenge that the credentials answer; 0 if there was none"/>
    <field name="generation" id="12" type="int32" description="Number of clients that used the session before this one; earlier generations are no longer admitted"/>
    <field name="standby" id="11" type="uint8" description="1 if another node has admitted the client and this node should remember it for a failover, otherwise 0"/>
    <field name="relay" id="13" type="uint8" description="1 if the client cannot reach the leader and asks this node to relay the connection of this epoch, otherwise 0"/>
    <data name="responseEndpoint" id="7" type="varAsciiEncoding" description="Over shared memory, ipc: and the id of the reply stream. Over UDP, 'bound' if the client's response subscription already has an image, else empty; a node never replies to an address named here"/>
    <data name="credentials" id="10" type="varDataEncoding" description="Credentials that authenticate the client; may be empty"/>
  </sbe:message>

  <sbe:message name="Commands" id="7" semanticType="Prefix" description="Consecutive commands of one session. They fill the rest of the message as NEXT_COMMAND entries in the format of the log">
    <field name="frameHeader" id="100" type="FrameHeader"/>
    <field name="sessionId" id="1" type="int64" description="The client's session"/>
    <field name="sequence" id="2" type="int64" description="Number of the first command in its session, from 1"/>
    <field name="confirmedThrough" id="3" type="int64" description="The client has received the replies to all commands up to this one"/>
  </sbe:message>

  <sbe:message name="KeepAlive" id="3" description="Keeps an idle session alive">
    <field name="frameHeader" id="100" type="FrameHeader"/>
    <field name="sessionId" id="1" type="int64" description="The client's session"/>
  </sbe:message>

  <sbe:message name="Disconnect" id="4" description="The client disconnects and closes its session">
    <field name="frameHeader" id="100" type="FrameHeader"/>
    <field name="sessionId" id="1" type="int64" description="The client's session"/>
  </sbe:message>

  <sbe:message name="Queries" id="20" semanticType="Prefix" blockLength="40" description="Queries, which are not written to the log. They fill the rest of the message in the same format as in Commands">
    <field name="frameHeader" id="100" type="FrameHeader"/>
    <field name="sessionId" id="1" type="int64" description="The client's session"/>
    <field name="number" id="2" type="int64" description="Number of the first query; the others follow consecutively, and numbers are never reused"/>
    <field name="kind" id="3" type="QueryConsistency" description="Consistency that the results must have"/>
  </sbe:message>

  <sbe:message name="Connected" id="11" description="The node is the leader and accepts commands of the session">
    <field name="frameHeader" id="100" type="FrameHeader"/>
    <field name="clientId" id="1" type="int64" description="Client that sent the Connect"/>
    <field name="sessionId" id="2" type="int64" description="The client's session"/>
    <field name="epoch" id="3" type="int64" description="Epoch of the Connect that is answered"/>
    <field name="ballot" id="4" type="int64" description="Ballot of the leader"/>
    <field name="appliedThrough" id="5" type="int64" description="Last applied command of the session; 0 if there is none"/>
    <field name="confirmedThrough" id="6" type="int64" description="Replies to the commands after this one are cached"/>
    <field name="pushedThrough" id="11" type="int64" description="Number of the session's last Push before this connection"/>
    <field name="maxCommandLength" id="7" type="int32" description="Maximum command length in bytes"/>
    <field name="window" id="8" type="int32" description="Maximum number of in-flight commands"/>
    <field name="leaderId" id="9" type="uint16" description="Id of the leader"/>
    <field name="durability" id="10" type="Durability" description="Durability level of the cluster"/>
    <field name="previousEpoch" id="12" type="int64" description="Highest epoch of the session in the log before this one; 0 if there was none"/>
  </sbe:message>

  <sbe:message name="Redirect" id="12" description="Directs the client to the leader, or reports that none is known">
    <field name="frameHeader" id="100" type="FrameHeader"/>
    <field name="clientId" id="1" type="int64" description="The client"/>
    <field name="epoch" id="2" type="int64" description="Epoch that is answered"/>
    <field name="leaderId" id="3" type="int32" description="Id of the leader; -1 if none is known"/>
    <field name="latestEpoch" id="5" type="int64" description="Highest known epoch of this client. Only a higher one is admitted"/>
    <data name="endpoint" id="4" type="varAsciiEncoding" description="The leader's ingress endpoint as host:port; empty if none is known"/>
  </sbe:message>

  <sbe:message name="Endpoints" id="21" description="The nodes of a configuration after the first. Sent once in each epoch, and after each change">
    <field name="frameHeader" id="100" type="FrameHeader"/>
    <field name="clientId" id="1" type="int64" description="The client"/>
    <field name="epoch" id="2" type="int64" description="Epoch of the latest Connect"/>
    <field name="configuration" id="3" type="int32" description="Number of the configuration. A client adopts the endpoints only if it is higher than the last one"/>
    <field name="candidates" id="4" type="int32" description="Number of leading endpoints whose nodes may admit this client. The others can only redirect or relay it"/>
    <data name="sender" id="5" type="varAsciiEncoding" description="The sender's advertised endpoint as host:port"/>
    <data name="endpoints" id="6" type="varAsciiEncoding" description="Comma-separated ingress endpoints as host:port"/>
  </sbe:message>

  <sbe:message name="Replies" id="13" semanticType="Prefix" description="Results for one session in one instance; a Reply follows for each command or query">
    <field name="frameHeader" id="100" type="FrameHeader"/>
    <field name="sessionId" id="1" type="int64" description="The client's session"/>
    <field name="instance" id="2" type="int64" description="Instance that holds the commands"/>
    <field name="replyCount" id="3" type="int32" description="Entries that follow, from 1"/>
    <field name="durability" id="4" type="Durability" description="Agreed level of the cluster, which the instance has reached"/>
    <field name="kind" id="5" type="ReplyKind" description="Kind of the replies"/>
    <field name="reserved2" id="6" type="uint16" description="0"/>
  </sbe:message>

  <sbe:message name="Reply" id="16" semanticType="Headerless" description="Precedes each reply's payload, without a message header">
    <field name="sequence" id="1" type="int64" description="Number of the command in its session, or of the query"/>
    <field name="payloadLength" id="2" type="int32" description="Bytes of payload that follow: the state machine's reply, without padding to the next multiple of 4"/>
  </sbe:message>

  <sbe:message name="Rejected" id="14" description="The command or connection is permanently rejected">
    <field name="frameHeader" id="100" type="FrameHeader"/>
    <field name="clientId" id="1" type="int64" description="The client"/>
    <field name="sequence" id="2" type="int64" description="Number of the command; 0 for the connection"/>
    <field name="epoch" id="3" type="int64" description="Epoch of the latest Connect"/>
    <field name="reason" id="4" type="RejectCode" description="Reason for the rejection"/>
    <data name="text" id="5" type="varAsciiEncoding" description="The reason as text"/>
  </sbe:message>

  <sbe:message name="KeepAliveAck" id="15" description="Answer to a KeepAlive, which shows that the node is alive and is the leader">
    <field name="frameHeader" id="100" type="FrameHeader"/>
    <field name="clientId" id="1" type="int64" description="The client"/>
    <field name="epoch" id="2" type="int64" description="Epoch that opened the connection"/>
    <field name="pushedThrough" id="3" type="int64" description="Number of the session's last Push, whether or not it was sent"/>
  </sbe:message>

  <sbe:message name="Challenge" id="19" description="Asks the client to authenticate itself with another Connect of the same epoch">
    <field name="frameHeader" id="100" type="FrameHeader"/>
    <field name="clientId" id="1" type="int64" description="The client"/>
    <field name="epoch" id="2" type="int64" description="Epoch of the Connect that is answered"/>
    <field name="challengeId" id="3" type="int32" description="Identifies the challenge; never 0"/>
    <data name="payload" id="4" type="varDataEncoding" description="Data that the credentials must answer"/>
  </sbe:message>

  <sbe:message name="Push" id="17" description="An unsolicited message from the state machine; it may be lost">
    <field name="frameHeader" id="100" type="FrameHeader"/>
    <field name="sessionId" id="1" type="int64" description="The client's session"/>
    <field name="number" id="2" type="int64" description="Number of the message in its session, from 1 and ascending by one"/>
    <field name="instance" id="3" type="int64" description="Instance in which the state machine sent it"/>
    <data name="payload" id="4" type="varDataEncoding" description="The message"/>
  </sbe:message>
</sbe:messageSchema>
