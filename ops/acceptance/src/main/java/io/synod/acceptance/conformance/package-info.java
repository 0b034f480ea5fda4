/** The conformance suite for clients in any language. */
package io.synod.acceptance.conformance;
