/** How an operator learns which limit has acted: one name in the metrics and in the log. */
package io.stanchion.limit;
