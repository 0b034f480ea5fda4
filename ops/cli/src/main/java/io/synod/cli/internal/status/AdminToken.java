package io.synod.cli.internal.status;

import io.synod.codec.internal.frame.PrivateFile;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The {@code --token} option of commands that call admin operations. By default it is empty. */
public final class AdminToken {
  @Option(
      names = "--token",
      paramLabel = "FILE",
      defaultValue = "${env:SYNOD_TOKEN_FILE}",
      description =
          "File with the nodes' admin token (default: the file named by SYNOD_TOKEN_FILE). Nodes"
              + " without admin.token.file need none, but serve this command on loopback only.")
  private Path file;

  /** Returns the option as if the user had named this token file. */
  public static AdminToken of(final Path file) {
    final AdminToken token = new AdminToken();
    token.file = file;
    return token;
  }

  /** Adds the token to a request, if there is a token. */
  HttpRequest.Builder authorise(final HttpRequest.Builder request) {
    // A variable that is set but empty arrives as the empty path, which is the working directory.
    return file == null || file.toString().isEmpty()
        ? request
        : request.header("Authorization", "Bearer " + PrivateFile.token(file));
  }
}
