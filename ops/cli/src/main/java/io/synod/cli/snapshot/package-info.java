/** The commands that take, list and verify snapshots. */
package io.synod.cli.snapshot;
