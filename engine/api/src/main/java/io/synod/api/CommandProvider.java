package io.synod.api;

import java.util.List;

/**
 * Adds subcommands, such as an application's own tools, to the {@code synod} command.
 *
 * <p>An implementation needs a public constructor without arguments, and must be listed in {@code
 * META-INF/services/io.synod.api.CommandProvider}. Its jar must be on the class path of the command
 * itself, which {@code SYNOD_CLASS_PATH} extends.
 *
 * <p>The factory of a command's {@code CommandLine} creates a {@code ClientContext} with the
 * cluster and the certificate of the node on this host. It returns null if there is no such node.
 */
public interface CommandProvider {
  /** Returns classes that are annotated with picocli's {@code Command}. */
  List<Class<?>> commands();
}
