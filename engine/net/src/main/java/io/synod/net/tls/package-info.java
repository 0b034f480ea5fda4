/** Certificates, the identities that they state, and mutual TLS. */
package io.synod.net.tls;
