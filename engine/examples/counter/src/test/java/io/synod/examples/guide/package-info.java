/** The code samples of the guides. */
package io.synod.examples.guide;
