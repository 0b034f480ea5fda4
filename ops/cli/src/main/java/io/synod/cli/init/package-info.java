/** The command {@code synod init}, which generates the configuration of a new cluster. */
package io.synod.cli.init;
