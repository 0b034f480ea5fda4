package io.synod.cli;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Formats a log event as text, or as one JSON object on one line. Logback's own JSON encoder would
 * nest the node's id and the event's kind, and give the time only as a number.
 */
final class LoggingLayout extends LayoutBase<ILoggingEvent> {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
          .withZone(ZoneId.systemDefault());

  private final boolean isJson;

  LoggingLayout(final boolean isJson) {
    this.isJson = isJson;
  }

  @Override
  public String doLayout(final ILoggingEvent event) {
    final String time = TIME.format(event.getInstant());
    final String stackTrace = ThrowableProxyUtil.asString(event.getThrowableProxy());
    if (!isJson) {
      // A message may quote remote input, which must not be able to forge a line.
      final String message = String.valueOf(event.getFormattedMessage()).replaceAll("\\R", " ");
      return time + " " + event.getLevel() + " " + message + "\n" + stackTrace;
    }
    final Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("time", time);
    fields.put("level", event.getLevel().toString().toLowerCase(Locale.ROOT));
    fields.put("logger", event.getLoggerName());
    event.getMDCPropertyMap().forEach(fields::putIfAbsent);
    fields.put("message", event.getFormattedMessage());
    if (!stackTrace.isEmpty()) {
      fields.put("stackTrace", stackTrace);
    }
    return Json.line(fields) + "\n";
  }
}
