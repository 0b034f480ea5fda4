package io.synod.server.internal.clients.frontend;

/** Tells the frontend when the leader can replicate more commands without building a queue. */
public interface ProposalRoom {
  /** Returns false if commands should wait. This is called for every frame of commands. */
  boolean hasRoom();

  /**
   * Returns the number of bytes after which a waiting client's turn ends with the current frame.
   */
  int turnBytes();
}
