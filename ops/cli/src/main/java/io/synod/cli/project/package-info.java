/** {@code synod new} and {@code synod dev}, which create and run a user's project. */
package io.synod.cli.project;
