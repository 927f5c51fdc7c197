package io.stanchion.gateway.security.ocsp;

/** A verified response, with the bytes that a handshake carries. */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
record SignedOcspStatus(OcspStatus status, byte[] encoded) {}
