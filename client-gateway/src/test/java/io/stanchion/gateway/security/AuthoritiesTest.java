package io.stanchion.gateway.security;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.gateway.security.CertificateAuthority.Names;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthoritiesTest {
    @Test
    void shouldStopTrustingAnAuthorityThatExpiresWhileTheNodeRuns(@TempDir Path folder) throws Exception {
        AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
        X509Certificate[] chain = {
            CertificateAuthority.create(folder, now.get()).issue("a", folder.resolve("a"))
        };
        X509Certificate authority =
                PemFiles.certificates("ca_file", folder.resolve(Names.AUTHORITY).toString())[0];
        Instant end = authority.getNotAfter().toInstant();
        Authorities authorities = new Authorities(List.of(authority), now::get);
        authorities.checkClientTrusted(chain, "EC");

        now.set(end.plusSeconds(1));

        String reason = "the authority CN=Stanchion cluster authority expired at " + end;
        assertThatThrownBy(() -> authorities.checkClientTrusted(chain, "EC")).hasMessage(reason);
        assertThatThrownBy(() -> authorities.checkServerTrusted(chain, "UNKNOWN"))
                .hasMessage(reason);
    }
}
