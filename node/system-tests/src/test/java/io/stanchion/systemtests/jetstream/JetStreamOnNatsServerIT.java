package io.stanchion.systemtests.jetstream;

import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;

/** The real nats-server shows that the checks themselves are right. */
@JetStreamCheck.On(JetStreamServer.Kind.REFERENCE)
@InSuite(Suite.REFERENCE)
class JetStreamOnNatsServerIT extends AllJetStreamChecks {}
