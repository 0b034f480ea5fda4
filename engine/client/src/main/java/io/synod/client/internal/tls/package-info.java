/** Certificates, the identities that they state, and mutual TLS. Nodes use this package too. */
package io.synod.client.internal.tls;
