package io.stanchion.gateway.link.leaf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;

/** A hub, and scripted spokes that log in to it. */
abstract class SpokeFixture {
    @AutoClose
    final LeafNetwork network = new LeafNetwork();

    TestLeafNode hub;

    /** @param fields of CONNECT, from the nonce */
    ScriptedPeer connect(UnaryOperator<String> fields) throws IOException {
        ScriptedPeer spoke = network.add(ScriptedPeer.dial(hub.leafPort()));
        String nonce = spoke.readLine().replaceAll(".*'nonce':'([^']*)'.*", "$1");
        spoke.say("CONNECT {" + fields.apply(nonce) + "}");
        return spoke;
    }

    ScriptedPeer connect(String fields) throws IOException {
        return connect(nonce -> fields);
    }

    ScriptedPeer link(String fields) throws IOException {
        return linked(connect(fields));
    }

    static ScriptedPeer linked(ScriptedPeer spoke) throws IOException {
        assertThat(spoke.readLine()).contains("'connect_info':true");
        spoke.sync();
        return spoke;
    }

    ScriptedPeer connect(String name, JwtAccount account, String jwt) throws IOException {
        return connect(nonce -> "'name':'%s','jwt':'%s','sig':'%s'".formatted(name, jwt, account.sign(nonce)));
    }
}
