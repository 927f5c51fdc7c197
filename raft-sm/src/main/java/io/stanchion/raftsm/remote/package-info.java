/** Object storage outside the cluster, for old messages and for backups. It only knows keys and bytes. */
@NullMarked
package io.stanchion.raftsm.remote;

import org.jspecify.annotations.NullMarked;
