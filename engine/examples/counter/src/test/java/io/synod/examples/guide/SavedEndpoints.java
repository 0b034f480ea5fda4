package io.synod.examples.guide;

import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Keeps a cluster's endpoints in a file, so that a client finds the cluster after it has moved. */
final class SavedEndpoints {
  private SavedEndpoints() {}

  static AsyncClient launch(Path file) throws IOException {
    String[] saved = Files.readString(file).strip().split(",");
    return AsyncClient.launch(new ClientContext().clusterId(7).ingressEndpoints(saved));
  }

  static void save(AsyncClient client, Path file) throws IOException {
    Files.writeString(file, String.join(",", client.endpoints()));
  }
}
