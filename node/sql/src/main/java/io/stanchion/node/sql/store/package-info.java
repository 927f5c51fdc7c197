/** {@code store: SQL}: the lock in the database, and the data directory as a cache of the database. Start with {@code SqlStore}. */
@NullMarked
package io.stanchion.node.sql.store;

import org.jspecify.annotations.NullMarked;
