/** Warms up the JIT compiler. A node needs only to have this module on its class path. */
package io.synod.warmup;
