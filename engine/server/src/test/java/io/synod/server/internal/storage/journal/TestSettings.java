package io.synod.server.internal.storage.journal;

import io.synod.api.Durability;
import io.synod.paxos.Configuration;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.storage.datadir.Enrollment;
import java.nio.file.Path;

/** Builds journal settings that need not be valid for a node. Each change returns a copy. */
public final class TestSettings {
  private final Path directory;
  private final long clusterId;
  private final int nodeId;
  private Durability durability = Durability.REPLICATED;
  private boolean bootstrap;
  private int segmentLengthBytes = NodeSettings.SEGMENT_LENGTH.defaultValue().intValue();
  private int maxValueLength = JournalSettings.STANDALONE_MAX_VALUE_LENGTH;
  private int recentInstances = JournalSettings.RECENT_INSTANCES;
  private DiskQuota quota = DiskQuota.DEFAULT;
  private String application = "";

  public TestSettings(final Path directory, final long clusterId, final int nodeId) {
    this.directory = directory;
    this.clusterId = clusterId;
    this.nodeId = nodeId;
  }

  public TestSettings withDurability(final Durability value) {
    final TestSettings copy = copy();
    copy.durability = value;
    return copy;
  }

  public TestSettings withBootstrap(final boolean value) {
    final TestSettings copy = copy();
    copy.bootstrap = value;
    return copy;
  }

  public TestSettings withSegmentLengthBytes(final int value) {
    final TestSettings copy = copy();
    copy.segmentLengthBytes = value;
    return copy;
  }

  public TestSettings withMaxValueLength(final int value) {
    final TestSettings copy = copy();
    copy.maxValueLength = value;
    return copy;
  }

  public TestSettings withRecentInstances(final int value) {
    final TestSettings copy = copy();
    copy.recentInstances = value;
    return copy;
  }

  public TestSettings withQuota(final DiskQuota value) {
    final TestSettings copy = copy();
    copy.quota = value;
    return copy;
  }

  public TestSettings withApplication(final String value) {
    final TestSettings copy = copy();
    copy.application = value;
    return copy;
  }

  public JournalSettings build() {
    return new JournalSettings(
        directory,
        clusterId,
        nodeId,
        Enrollment.bootstrap(Configuration.servers(nodeId)),
        durability,
        bootstrap,
        segmentLengthBytes,
        maxValueLength,
        recentInstances,
        quota,
        application);
  }

  private TestSettings copy() {
    final TestSettings copy = new TestSettings(directory, clusterId, nodeId);
    copy.durability = durability;
    copy.bootstrap = bootstrap;
    copy.segmentLengthBytes = segmentLengthBytes;
    copy.maxValueLength = maxValueLength;
    copy.recentInstances = recentInstances;
    copy.quota = quota;
    copy.application = application;
    return copy;
  }
}
