/** The {@code synod node} command. */
package io.synod.cli.node;
