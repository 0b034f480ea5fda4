/** Encrypts the datagrams between members with AES-GCM, and holds their keys. */
package io.synod.server.internal.peers.cipher;
