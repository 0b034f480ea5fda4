package io.synod.examples.exchange.fix;

/** Indicates that a request is valid FIX, but asks for something that the exchange cannot do. */
final class Refusal extends Exception {
  private static final long serialVersionUID = 1L;

  /** The OrdRejReason, or the MassCancelRejectReason for a mass cancel. */
  final int reason;

  Refusal(final int reason, final String text) {
    super(text, null, false, false);
    this.reason = reason;
  }
}
