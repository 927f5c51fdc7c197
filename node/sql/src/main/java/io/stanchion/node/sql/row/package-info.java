/** The rows of that schema: their formats, how replicated state maps to them, and batched writing. */
@NullMarked
package io.stanchion.node.sql.row;

import org.jspecify.annotations.NullMarked;
