/** Creates the threads of the product, and checks that state is used only by the thread that owns it. */
package io.stanchion.thread;
