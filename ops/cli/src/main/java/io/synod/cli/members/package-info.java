/** The commands that list and change a cluster's members, versions and agreed settings. */
package io.synod.cli.members;
