/**
 * Implements {@code synod book}, which checks the exchange's matching against a book that is
 * recorded in LOBSTER files.
 */
package io.synod.bench.book;
