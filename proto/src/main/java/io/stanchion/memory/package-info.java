/** How a node divides its memory into pools, and a pool among its users. */
package io.stanchion.memory;
