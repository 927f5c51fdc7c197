/** Whole databases: reading one, loading it into a data directory, and exporting a replica into one. */
@NullMarked
package io.stanchion.node.sql.transfer;

import org.jspecify.annotations.NullMarked;
