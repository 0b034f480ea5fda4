package io.synod.bench.compare;

import io.synod.bench.aeroncluster.EchoService;
import io.synod.bench.process.LoopbackCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Records a log on Aeron Cluster, and times the commands that move it to Synod. */
final class MigrationStage extends TrialStage {
  private final long commands;

  MigrationStage(final Trial trial, final long commands) {
    super(trial);
    this.commands = commands;
  }

  @Override
  void measure() throws IOException, InterruptedException {
    final Path member = system.local().referenceDirectory(system.pollForLeader());
    final double recordingUs = timeLoad(system.connection(), trial.source(), commands);
    system.connection().close();
    LoopbackCluster.IDS.forEach(system.processes()::stop);

    final String cluster = "--cluster-dir=" + member.resolve("cluster");
    final String archive = "--archive-dir=" + member.resolve("archive");
    final String service = "--application=" + EchoService.class.getName();
    final String size = ", %,d commands".formatted(commands);
    final double importUs =
        timeTool("import", cluster, archive, service, "--stateless", "--to=" + file("imported"));
    addTimes("`import` / their commits on Aeron Cluster" + size, importUs, recordingUs);
    addTimes(
        "`trial` / `import`" + size,
        timeTool(
            "trial",
            cluster,
            archive,
            service,
            "--stateless",
            "--work-dir=" + Files.createDirectory(file("trial"))),
        importUs);
  }
}
