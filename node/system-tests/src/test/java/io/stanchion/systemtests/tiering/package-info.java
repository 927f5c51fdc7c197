/** Tiered storage in a directory and in S3. */
@NullMarked
package io.stanchion.systemtests.tiering;

import org.jspecify.annotations.NullMarked;
