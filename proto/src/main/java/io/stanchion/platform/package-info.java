/** File operations, users and well-known directories that differ between POSIX systems and Windows. No other package knows the difference. */
package io.stanchion.platform;
