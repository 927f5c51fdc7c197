/** OCSP: staples for the certificates of this node, and checks of the certificates of its peers. */
@NullMarked
package io.stanchion.gateway.security.ocsp;

import org.jspecify.annotations.NullMarked;
