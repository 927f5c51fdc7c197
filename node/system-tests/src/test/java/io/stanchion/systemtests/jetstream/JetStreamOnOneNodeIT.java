package io.stanchion.systemtests.jetstream;

import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;

/** A single node answers calls itself, without the mesh. */
@JetStreamCheck.On(JetStreamServer.Kind.SINGLE)
@InSuite(Suite.JETSTREAM)
class JetStreamOnOneNodeIT extends AllJetStreamChecks {}
