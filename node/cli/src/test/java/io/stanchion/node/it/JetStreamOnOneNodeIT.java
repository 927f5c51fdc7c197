package io.stanchion.node.it;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;

/** A single node answers calls itself, without the mesh. */
@JetStreamCheck.On(JetStreamServer.Kind.SINGLE)
@InSuite(Suite.JETSTREAM)
class JetStreamOnOneNodeIT extends AllJetStreamChecks {}
