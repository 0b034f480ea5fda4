package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class DurationConverterTest {
  private final DurationConverter converter = new DurationConverter.OrZero();

  @ParameterizedTest
  @CsvSource({
    "0, 0",
    "15, 15000",
    "1.5, 1500",
    "500ms, 500",
    "500MS, 500",
    "1.5 s, 1500",
    "2M, 120000",
    "1h, 3600000",
    "999999999d, 86399999913600000"
  })
  void shouldAcceptTheDurationsOfSettingsAndCountABareNumberInSeconds(
      final String text, final long ms) {
    assertEquals(ms, converter.convert(text).toMillis());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "s", "-1", "-1s", "0.5ms", "5us", "1e3", "99999999999999999999"})
  void shouldRefuseAnythingElse(final String text) {
    assertThrows(TypeConversionException.class, () -> converter.convert(text));
  }
}
