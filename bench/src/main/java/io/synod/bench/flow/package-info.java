/**
 * Order flows that drive the exchange. They are generated from a seed or read from a LOBSTER
 * message file.
 */
package io.synod.bench.flow;
