package io.synod.archive;

import java.net.URI;

/**
 * The options of an S3 store. Credentials come from the default chain of the AWS SDK.
 *
 * @param endpoint the server's URL, or null for AWS.
 * @param region null for that of the environment.
 * @param isPathStyle whether the bucket is in the URL's path instead of its host name.
 * @param encryption the server-side encryption of new objects, or null for the bucket's default.
 * @param kmsKey the key for {@code aws:kms}, or null.
 */
public record StoreOptions(
    URI endpoint, String region, boolean isPathStyle, String encryption, String kmsKey) {
  public static final StoreOptions DEFAULT = new StoreOptions(null, null, false, null, null);
}
