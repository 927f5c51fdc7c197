/** Logins, accounts, permissions, TLS, OCSP and encryption at rest. */
@NullMarked
package io.stanchion.systemtests.security;

import org.jspecify.annotations.NullMarked;
