/** The framing, checksums and signatures that the messages of nodes and clients share. */
package io.synod.codec.frame;
