/** The {@code synod status} command, and the client of the admin API that other commands share. */
package io.synod.cli.status;
