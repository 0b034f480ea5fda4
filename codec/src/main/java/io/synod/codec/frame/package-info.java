/** The framing and checksums that the messages of nodes and clients share. */
package io.synod.codec.frame;
