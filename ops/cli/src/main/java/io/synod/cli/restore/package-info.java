/** The command that makes a new cluster from the history of another. */
package io.synod.cli.restore;
