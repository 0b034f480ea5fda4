/** The commands that test Synod, which only a source checkout has. */
package io.synod.acceptance;
