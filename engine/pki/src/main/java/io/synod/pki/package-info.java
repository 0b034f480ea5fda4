/** Issues certificates, for {@code synod cert} and for temporary clusters such as the warm-up's. */
package io.synod.pki;
