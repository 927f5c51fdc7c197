package io.stanchion.gateway.link.leaf;

import static io.stanchion.gateway.link.leaf.LeafNetwork.LOOPBACK;
import static io.stanchion.gateway.link.leaf.LeafNetwork.config;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.link.leaf.LeafConfig.Authorization;
import io.stanchion.gateway.link.leaf.LeafConfig.Listener;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Time limits of a login. They use real timers, and the spoke must log in within a few seconds. */
@InSuite(Suite.LINKS)
class SpokeTimeoutTest extends SpokeFixture {
    @Test
    void shouldNotCountTheFetchOfAnAccountAgainstTheLoginTimeout() throws Exception {
        JwtAccount account = new JwtAccount();
        CompletableFuture<String> fetch = new CompletableFuture<>();
        Listener port =
                new Listener(LOOPBACK, -1, "", false, TlsSettings.OFF, "", new Authorization(List.of(), "", 3_000));
        hub = network.node("hub", account.authenticator((key, ip) -> fetch), config(port));
        String jwt = account.userJwt("", "");
        ScriptedPeer spoke = connect("a", account, jwt);

        ScriptedPeer silent = network.add(ScriptedPeer.dial(hub.leafPort()));
        assertThat(silent.readAll()).endsWith("-ERR 'Authentication Timeout'");
        account.issue(-1, false);
        fetch.complete("");

        linked(spoke);
    }

    @Test
    void shouldEndALinkWhenItsJwtExpires() throws Exception {
        JwtAccount account = new JwtAccount();
        account.issue(-1, false);
        hub = network.hub(account.authenticator());
        String expiry = ",'exp':" + Instant.now().plusSeconds(5).getEpochSecond();

        ScriptedPeer spoke = linked(connect("a", account, account.userJwt(expiry, "")));

        assertThat(spoke.readAll()).endsWith("-ERR 'User Authentication Expired'");
    }
}
