/** What tests of the whole machine share: a store in memory, a replica, and a leader for JetStream. */
@NullMarked
package io.stanchion.raftsm;

import org.jspecify.annotations.NullMarked;
