package io.synod.simulator.internal.client;

/** Records what the applications of simulated clients see, for the checkers. */
public interface ClientRecorder {
  void onInvoke(int client, long session, long sequence, byte[] command);

  void onReply(int client, int node, long session, long sequence, long instance, byte[] reply);

  /** A client has been told that the state machine threw at its command. */
  void onFailed(int client, int node, long session, long sequence, long instance);

  void onPush(int client, long session, long number, byte[] message);

  /** A client has been promised that a command is never applied. Its sequence may be reused. */
  void onForgotten(long session, long sequence);

  /** A client has been told that the cluster no longer has its session. */
  void onEnded(long session);

  /** Returns true if no node has applied the end of a session that was opened. */
  boolean isOpen(long session);

  /** Records a query and returns its number in the history. */
  int onQuery(int client, boolean isLinearizable, byte[] query);

  void onAnswer(int operation, long instance, byte[] answer);
}
