package io.synod.acceptance.chaos;

/** One side of a trade. */
record Fill(long tradeId, long price, long quantity) {}
