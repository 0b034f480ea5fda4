/** The detection of lost messages, which nodes and clients share. It is deterministic. */
package io.synod.codec.loss;
