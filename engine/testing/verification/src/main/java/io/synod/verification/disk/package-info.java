/**
 * Runs the production journal and snapshots inside the simulator. They use real files, whose losses
 * in a crash are simulated for each page and directory entry.
 */
package io.synod.verification.disk;
