/** {@code synod feed}. */
package io.synod.cli.feed;
