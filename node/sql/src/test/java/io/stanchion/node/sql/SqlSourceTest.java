package io.stanchion.node.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlSourceTest {
    private static SqlSource parse(String source) {
        return SqlSource.parse("", source, Map.of());
    }

    private static Map<String, String> properties(String source) {
        return parse(source).targets().get(0).properties();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            host=db dbname=d user=u password=secret        | jdbc:postgresql://db:5432/d       | secret   | postgres://u@db:5432/d
            user = u password='se \\'cret' port=1 host=::1 | jdbc:postgresql://[::1]:1/u       | se 'cret | postgres://u@[::1]:1/u
            postgres://u:se%40c+ret@db/d?sslmode=disable   | jdbc:postgresql://db:5432/d       | se@c+ret | postgres://u@db:5432/d
            postgresql://u:se@cret@[::1]:1/d               | jdbc:postgresql://[::1]:1/d       | se@cret  | postgres://u@[::1]:1/d
            u:se@c/r:et@tcp(db:1)/d?parseTime=true         | jdbc:mariadb://db:1/d             | se@c/r:et | mysql://u@db:1/d
            u:secret@/d                                    | jdbc:mariadb://127.0.0.1:3306/d   | secret   | mysql://u@127.0.0.1:3306/d
            u:secret@tcp([::1])/d                          | jdbc:mariadb://[::1]:3306/d       | secret   | mysql://u@[::1]:3306/d
            jdbc:postgresql://a,b/d?password=secret&user=u | jdbc:postgresql://a,b/d?user=u    | secret   | jdbc:postgresql://a,b/d
            """)
    void shouldTranslateEachNotationAndKeepThePasswordOutOfTheUrl(
            String source, String url, String password, String name) {
        SqlSource parsed = parse(source);

        assertThat(parsed.targets().get(0).url()).isEqualTo(url);
        assertThat(parsed.targets().get(0).properties()).containsEntry("password", password);
        assertThat(parsed).hasToString(name);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            host=/run/postgresql password=secret    | Unix socket
            u:secret@unix(/run/mysqld.sock)/d       | Unix socket
            host=db password='secret                | malformed at character 9
            host=db password=a secret               | malformed at character 20
            postgres://u:secret/1@db/d              | special characters
            postgres://u:secret%zz@db/d             | %25
            password=secret sslmode=on              | sslmode
            password=secret readTimeout=5           | no duration
            u:secret@tcp(db)                        | user:password@tcp
            u:secret@tcp(db)/                       | no database
            u:secret@tcp(db)/d?tls=custom           | skip-verify
            jdbc:sqlite:secret                      | must begin with
            """)
    void shouldNameTheRemedyButNotThePassword(String source, String remedy) {
        assertThatThrownBy(() -> parse(source))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(remedy)
                .hasMessageNotContaining("secret")
                .hasNoCause();
    }

    @Test
    void shouldAskForAsMuchTlsAsTheGoDrivers() {
        assertThat(properties("host=db")).containsEntry("sslmode", "require");
        assertThat(properties("host=db sslrootcert=/ca.pem")).containsEntry("sslmode", "verify-ca");
        assertThat(properties("u@/d")).containsEntry("sslMode", "disable");
        assertThat(properties("u@/d?tls=true")).containsEntry("sslMode", "verify-full");
        assertThat(properties("u@/d?tls=skip-verify")).containsEntry("sslMode", "trust");
    }

    @Test
    void shouldTranslateTimeoutsAndPassOtherOptionsToTheServer() {
        assertThat(properties("readTimeout=1m0.5s writeTimeout=5s search_path='a, b'"))
                .containsEntry("socketTimeout", "61")
                .containsEntry("options", "-c search_path=a,\\ b");
        assertThat(properties("u@/d?readTimeout=5s&timeout=250ms&wait_timeout=60"))
                .containsEntry("socketTimeout", "5000")
                .containsEntry("connectTimeout", "250")
                .containsEntry("sessionVariables", "wait_timeout=60");
    }

    @Test
    void shouldTakeWhatIsLeftOutFromTheVariablesOfPostgres() {
        SqlSource source = SqlSource.parse(
                "postgres", "user=u", Map.of("PGHOST", "db", "PGUSER", "other", "PGPASSWORD", "secret"));

        assertThat(source).hasToString("postgres://u@db:5432/u");
        assertThat(source.targets().get(0).properties()).containsEntry("password", "secret");
    }

    @Test
    void shouldSayWhereAMissingDriverBelongsAndFindItThere(@TempDir Path directory) throws Exception {
        Drivers drivers = new Drivers(directory, ClassLoader.getPlatformClassLoader());
        SqlSource source = parse("u:secret@/d");

        assertThatThrownBy(() -> source.connect(drivers))
                .hasMessageContainingAll("mysql://u@", "mariadb-java-client", directory.toString(), Drivers.VARIABLE);

        URL jar = Class.forName("org.mariadb.jdbc.Driver")
                .getProtectionDomain()
                .getCodeSource()
                .getLocation();
        Files.copy(Path.of(jar.toURI()), directory.resolve("driver.jar"));
        assertThat(drivers.find(SqlDialect.MYSQL, source.targets()).getClass().getName())
                .isEqualTo("org.mariadb.jdbc.Driver");
    }
}
