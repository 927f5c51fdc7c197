/** Which node serves the streaming requests and service imports of a link, and with which rights. */
@NullMarked
package io.stanchion.gateway.link.serving;

import org.jspecify.annotations.NullMarked;
