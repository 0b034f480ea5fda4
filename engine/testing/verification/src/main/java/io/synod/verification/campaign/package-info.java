/** Campaigns of randomized simulator runs. */
package io.synod.verification.campaign;
