package io.stanchion.gateway.security.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateSubjectTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CN=admin                              | CN=admin                              | true
            CN=admin                              | cn = admin                            | true
            CN=ADMIN                              | CN=admin                              | false
            CN=a  b                               | CN=a b                                | false
            CN=app,O=Shop                         | O=Shop, CN=app                        | true
            CN=app,O=Shop                         | CN=app                                | false
            CN=app,OU=a,OU=a,OU=b                 | CN=app,OU=a,OU=b,OU=b                 | false
            CN=app,OU=b,OU=a                      | CN=app,OU=a+OU=b                      | true
            EMAILADDRESS=a@x.test,CN=app,O=Shop   | CN=app,O=Shop                         | true
            EMAILADDRESS=a@x.test,CN=app,O=Shop   | O=Shop,CN=app                         | false
            EMAILADDRESS=a@x.test,CN=app          | emailAddress=a@x.test,CN=app          | false
            UID=7,CN=app                          | UID=7,CN=app                          | false
            UID=7,CN=app                          | CN=app                                | true
            UID=7,CN=app,DC=shop,DC=test          | CN=app,DC=test,DC=shop                | true
            CN=app\\,O\\=Shop                     | CN=app,O=Shop                         | false
            UID=7,CN=app\\,O\\=Shop               | CN=app,O=Shop                         | false
            UID=7                                 | ''                                    | false
            CN=app                                | CN=\\zz                               | false
            """)
    void shouldMatchUserNamesAsNatsServerDoes(String subject, String user, boolean matches) {
        assertThat(new CertificateSubject(new X500Principal(subject))
                        .findIn(List.of(user))
                        .isPresent())
                .isEqualTo(matches);
    }

    @Test
    void shouldPreferTheUserWithTheSameOrderOfAttributes() {
        CertificateSubject subject = new CertificateSubject(new X500Principal("CN=app,OU=a,OU=b"));

        assertThat(subject.findIn(List.of("CN=app,OU=b,OU=a", "CN=app,OU=a,OU=b")))
                .contains("CN=app,OU=a,OU=b");
    }
}
