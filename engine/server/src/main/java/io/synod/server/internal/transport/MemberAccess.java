package io.synod.server.internal.transport;

import io.synod.client.internal.net.SocketStream;
import io.synod.client.internal.protocol.Endpoint;
import io.synod.client.internal.tls.Identity;
import io.synod.paxos.internal.Member;

/** How a node calls its peers over TCP, and recognises them. Any thread may call these methods. */
public interface MemberAccess {
  /** Begins to connect to the service for members. */
  SocketStream connect(Endpoint address);

  /** Returns true if a verified certificate names a peer and has not been revoked. */
  boolean isCertificateOf(Member peer, Identity identity);
}
