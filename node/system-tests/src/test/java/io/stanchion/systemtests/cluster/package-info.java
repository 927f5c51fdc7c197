/** How nodes form a cluster, leave it and recover their data; standbys. */
@NullMarked
package io.stanchion.systemtests.cluster;

import org.jspecify.annotations.NullMarked;
