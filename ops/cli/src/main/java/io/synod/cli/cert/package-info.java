/**
 * The command {@code synod cert}, and the certificate authority that {@code synod init} creates.
 */
package io.synod.cli.cert;
