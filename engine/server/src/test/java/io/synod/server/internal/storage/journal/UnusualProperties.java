package io.synod.server.internal.storage.journal;

import java.util.List;

/** System properties that an application may set for its own Chronicle queues. */
public final class UnusualProperties {
  public static final List<String> OPTIONS =
      List.of(
          "-Dnet.openhft.queue.builder.defaultEpoch=61200000",
          "-Dnet.openhft.queue.builder.defaultRollCycle="
              + "net.openhft.chronicle.queue.RollCycles:FAST_HOURLY",
          "-DSingleChronicleQueueBuilder.blocksize=64K",
          "-DmappedFile.defaultSyncMode=SYNC",
          "-DmappedFile.retain=true",
          "-Dchronicle.queue.checkInterrupts=true",
          "-Dchronicle.queue.checkrollcycle=true",
          "-Dqueue.force.unlock.mode=NEVER",
          "-Dqueue.ignoreIndexingFailure=true",
          "-Dwire.usePadding=true",
          "-Dwire.generate.tuples=true",
          "-Dbytes.guarded=true",
          "-Dbytes.bounds.unchecked=true",
          "-Dbytes.max-array-len=1024",
          "-Djvm.resource.tracing=true",
          "-Dbackground.releaser=false");

  private UnusualProperties() {}
}
