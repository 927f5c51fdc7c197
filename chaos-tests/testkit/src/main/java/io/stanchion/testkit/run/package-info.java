/** Chooses the tests of a build, and records and reports their times and results. */
@NullMarked
package io.stanchion.testkit.run;

import org.jspecify.annotations.NullMarked;
