/** The commands that write and maintain archives and backups. */
package io.synod.cli.archive;
