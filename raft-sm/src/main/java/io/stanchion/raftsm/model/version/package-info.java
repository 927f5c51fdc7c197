/** The {@code DataFormat} of a build, and the {@code FeatureLevel} of a cluster, which lets nodes of different versions share one log. */
@NullMarked
package io.stanchion.raftsm.model.version;

import org.jspecify.annotations.NullMarked;
