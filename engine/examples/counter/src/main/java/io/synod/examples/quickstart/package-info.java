/** The short programs that the README and the documentation show. */
package io.synod.examples.quickstart;
