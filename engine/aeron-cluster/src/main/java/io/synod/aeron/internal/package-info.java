/** The parts of a service's container, and the reader of a stopped member's files. */
package io.synod.aeron.internal;
