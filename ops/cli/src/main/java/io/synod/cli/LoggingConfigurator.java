package io.synod.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.nio.charset.StandardCharsets;

/**
 * Configures Logback for every program on the class path of the {@code synod} command. Logback
 * finds this class as a service. Configuring in code spares each process the XML parser. A program
 * logs only warnings and errors, unless {@link LoggingOptions} says otherwise.
 */
public final class LoggingConfigurator extends ContextAwareBase implements Configurator {
  /** Logback's own property, with which a user replaces this configuration. */
  static final String FILE_PROPERTY = "logback.configurationFile";

  @Override
  public ExecutionStatus configure(final LoggerContext context) {
    if (System.getProperty(FILE_PROPERTY) != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    apply(context, Level.WARN, false);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  /** Sends the log to standard error, and sets the level of Synod and of the application. */
  static void apply(final LoggerContext context, final Level level, final boolean isJson) {
    final LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setContext(context);
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.setLayout(new LoggingLayout(isJson));
    encoder.start();
    final ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setContext(context);
    console.setTarget("System.err");
    console.setEncoder(encoder);
    console.start();
    final Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.detachAndStopAllAppenders();
    root.addAppender(console);
    root.setLevel(level);
    // Jetty warns about each malformed request, which would let anybody fill the log.
    context.getLogger("org.eclipse.jetty").setLevel(Level.ERROR);
    // The journal and the feed report Chronicle's failures themselves, with a remedy. Chronicle
    // would also log on the node's thread.
    context.getLogger("net.openhft").setLevel(Level.OFF);
    // QuickFIX/J's decoder logs garbled input from anybody, including the passwords in it.
    context.getLogger("quickfix.mina.message").setLevel(Level.OFF);
    // The audit logs of admin requests and of an application do not depend on the level.
    context.getLogger("io.synod.audit").setLevel(Level.INFO);
    context.getLogger("io.synod.admin").setLevel(Level.INFO);
  }
}
