/** Shared by the tests of all modules. Depends on no other module. */
@NullMarked
package io.stanchion.testkit;

import org.jspecify.annotations.NullMarked;
