package io.synod.bench;

import io.synod.api.CommandProvider;
import io.synod.bench.book.BookCommand;
import io.synod.bench.compare.ReferenceNodeCommand;
import io.synod.bench.compare.TrialCommand;
import io.synod.bench.demo.DemoCommand;
import io.synod.bench.run.LoadCommand;
import java.util.List;

/** Adds the demo, the load generator and the benchmarks to the {@code synod} command. */
public final class BenchCommands implements CommandProvider {
  @Override
  public List<Class<?>> commands() {
    return List.of(
        DemoCommand.class,
        LoadCommand.class,
        BookCommand.class,
        BenchCommand.class,
        ReferenceNodeCommand.class,
        TrialCommand.class);
  }
}
