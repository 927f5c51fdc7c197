/** The SQL store and mirror, and import and export, on real databases. */
@NullMarked
package io.stanchion.systemtests.sql;

import org.jspecify.annotations.NullMarked;
