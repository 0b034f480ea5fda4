package io.synod.server.internal.peers.transport;

import io.synod.net.protocol.Endpoint;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity;
import io.synod.paxos.Member;

/** How a node calls its peers over TCP, and recognises them. Any thread may call these methods. */
public interface MemberAccess {
  /** Begins to connect to the service for members. */
  SocketStream connect(Endpoint address);

  /** Returns true if a verified certificate names a peer and has not been revoked. */
  boolean isCertificateOf(Member peer, Identity identity);
}
