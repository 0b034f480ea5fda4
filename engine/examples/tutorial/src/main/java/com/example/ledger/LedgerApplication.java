package com.example.ledger;

import io.synod.api.Application;
import io.synod.api.StateMachine;

/** The synod command finds this class through the file in META-INF/services. */
public final class LedgerApplication implements Application {
  /** The cluster's data records this name, so it must not change during the cluster's life. */
  @Override
  public String name() {
    return "ledger";
  }

  @Override
  public StateMachine createStateMachine() {
    return new Ledger();
  }
}
