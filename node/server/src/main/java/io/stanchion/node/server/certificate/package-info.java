/** Puts renewed certificate, key and CA files in force, without a signal. */
package io.stanchion.node.server.certificate;
