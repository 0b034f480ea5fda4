package io.synod.bench.demo;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.synod.bench.load.Await;
import io.synod.bench.process.Shell;
import io.synod.cli.UserException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.logging.Level;
import java.util.regex.Pattern;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** A headless Chromium from the PATH. The calling test is skipped if there is none. */
final class Browser implements AutoCloseable {
  private static final long TIMEOUT_S = 90;

  final ChromeDriver driver;

  /** Starts a browser that accepts any certificate. */
  Browser(final String... arguments) {
    this(Map.of(), true, arguments);
  }

  private Browser(
      final Map<String, String> environment, final boolean acceptsAll, final String... arguments) {
    final ChromeOptions options = new ChromeOptions().setBinary(program("chromium"));
    // The sandbox does not work as root or in most containers. The browser only visits loopback.
    options.addArguments(
        "--headless=new",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-dev-shm-usage",
        "--no-proxy-server");
    options.addArguments(arguments);
    options.setAcceptInsecureCerts(acceptsAll);
    final LoggingPreferences logs = new LoggingPreferences();
    logs.enable(LogType.BROWSER, Level.WARNING);
    options.setCapability("goog:loggingPrefs", logs);
    driver =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(program("chromedriver"))
                .withEnvironment(environment)
                .build(),
            options);
  }

  /** Starts a browser that checks certificates, and whose user has imported one authority. */
  static Browser trusting(final Path authority, final Path home) throws InterruptedException {
    Shell.run(
        "mkdir -p \"$2\"; \"$1\" -d \"sql:$2\" -N --empty-password; \"$1\" -d \"sql:$2\" -A -t C,, -n synod -i \"$3\"",
        program("certutil"),
        home.resolve(".pki/nssdb"),
        authority);
    return new Browser(
        Map.of("HOME", home.toString()), false, "--host-resolver-rules=MAP other 127.0.0.1");
  }

  /** Sets the size of the current tab in CSS pixels, and its preferred colour scheme. */
  void emulate(final int width, final int height, final String scheme) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
  }

  /** Returns the visible text of the first element that matches, or an empty string. */
  String text(final String selector) {
    return (String)
        driver.executeScript(
            "const e = document.querySelector(arguments[0]);"
                + " return e?.checkVisibility() ? e.innerText : ''",
            selector);
  }

  /** Waits until the text of an element contains a match of a regular expression. */
  void await(final String selector, final String regex) throws InterruptedException {
    final Pattern pattern = Pattern.compile(regex);
    try {
      Await.until(
          regex + " in " + selector,
          TIMEOUT_S,
          () -> {
            pause();
            return pattern.matcher(text(selector)).find();
          });
    } catch (final UserException e) {
      throw new AssertionError(e.getMessage() + "\n" + text("body") + "\n" + problems(), e);
    }
  }

  /** Clicks a button after it has become enabled. */
  void click(final String selector) throws InterruptedException {
    await(selector + ":enabled", ".");
    driver.findElement(By.cssSelector(selector)).click();
  }

  /** Replaces the content of an input, and submits its form. */
  void submit(final String selector, final String text) {
    driver.findElement(By.cssSelector(selector)).clear();
    driver.findElement(By.cssSelector(selector)).sendKeys(text + "\n");
  }

  /** Returns the errors and warnings that the browser has logged since the last call. */
  List<String> problems() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .map(LogEntry::getMessage)
        .toList();
  }

  void screenshot(final Path file) throws IOException {
    Files.createDirectories(file.toAbsolutePath().getParent());
    Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
  }

  @Override
  public void close() {
    driver.quit();
  }

  /** Leaves the processor to the nodes between two looks at the page. */
  private static void pause() {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
  }

  private static File program(final String name) {
    final Optional<File> found =
        Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
            .map(directory -> new File(directory, name))
            .filter(File::canExecute)
            .findFirst();
    assumeTrue(found.isPresent(), name + " is not on the PATH");
    return found.orElseThrow();
  }
}
