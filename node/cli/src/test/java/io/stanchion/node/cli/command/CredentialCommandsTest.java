package io.stanchion.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.security.Password;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The expected keys and signatures are the output of nk. */
class CredentialCommandsTest {
    private static final String ENTROPY = "0123456789abcdef0123456789abcdef";
    private static final String SEED = "SUADAMJSGM2DKNRXHA4WCYTDMRSWMMBRGIZTINJWG44DSYLCMNSGKZRF4M";
    private static final String SIGNATURE =
            "QrL0xsE5lUpBzn7d_nmbqtyLZUBEdVlm6YClHQvfbml4e2u4-m_HJbPB06pX3hrswP5ott74g5Nzuhi4uqBYDA";

    @TempDir
    private Path directory;

    private static String run(Object command, int status, String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        CommandLine line =
                UsageErrors.install(new CommandLine(command)).setOut(writer).setErr(writer);
        assertThat(line.execute(arguments)).as(output::toString).isEqualTo(status);
        return output.toString().strip();
    }

    private static String nkey(int status, String... arguments) {
        return run(new NkeyCommand(), status, arguments);
    }

    private static String passwd(String input, int status, String... arguments) {
        return run(
                new PasswdCommand(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8))), status, arguments);
    }

    private String file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "", ""), text).toString();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            user, SUADAMJSGM2DKNRXHA4WCYTDMRSWMMBRGIZTINJWG44DSYLCMNSGKZRF4M, UAR3YVERFQPG5EWEVBUCLSDH4J773RKVX755IJCPC6RGVP7752LF22PY
            account, SAADAMJSGM2DKNRXHA4WCYTDMRSWMMBRGIZTINJWG44DSYLCMNSGKZWWF4, AAR3YVERFQPG5EWEVBUCLSDH4J773RKVX755IJCPC6RGVP7752LF364H
            operator, SOADAMJSGM2DKNRXHA4WCYTDMRSWMMBRGIZTINJWG44DSYLCMNSGKZU2LU, OAR3YVERFQPG5EWEVBUCLSDH4J773RKVX755IJCPC6RGVP7752LF3IQB
            server, SNADAMJSGM2DKNRXHA4WCYTDMRSWMMBRGIZTINJWG44DSYLCMNSGKZUZ7A, NAR3YVERFQPG5EWEVBUCLSDH4J773RKVX755IJCPC6RGVP7752LF2DTT
            cluster, SCADAMJSGM2DKNRXHA4WCYTDMRSWMMBRGIZTINJWG44DSYLCMNSGKZWU5E, CAR3YVERFQPG5EWEVBUCLSDH4J773RKVX755IJCPC6RGVP7752LF2M63
            x25519, SXADAMJSGM2DKNRXHA4WCYTDMRSWMMBRGIZTINJWG44DSYLCMNSGKZRGIY, XCDFC66AYOP6Q5VXMRWLLY2O4A6264OMXLLHIUGBNKLQVWGLYA7H5BYM
            """)
    void shouldMakeTheSameKeysAsNk(String type, String seed, String publicKey) throws IOException {
        assertThat(nkey(0, "-gen", type, "-e", file(ENTROPY), "-pubout").lines())
                .containsExactly(seed, publicKey);
        assertThat(nkey(0, "-inkey", file("# a comment\r\n" + seed + "\r\n"), "-pubout"))
                .isEqualTo(publicKey);
    }

    @Test
    void shouldMakeANewKeyEachTime() {
        assertThat(nkey(0, "-gen", "user")).matches("SU\\w{56}").isNotEqualTo(nkey(0, "-gen", "user"));
        assertThat(nkey(0, "-gen", "user", "-pre", "bc")).matches("SU\\w{56}\\RUBC\\w{53}");
    }

    @Test
    void shouldSignAndVerify() throws IOException {
        String publicKey = file(nkey(0, "-inkey", file(SEED), "-pubout"));
        String signature = file(SIGNATURE + "\n");

        assertThat(nkey(0, "-sign", file("hello"), "-inkey", file(SEED))).isEqualTo(SIGNATURE);
        assertThat(nkey(0, "-verify", file("hello"), "-sigfile", signature, "-pubin", publicKey))
                .isEqualTo("Verified OK");
        assertThat(nkey(1, "-verify", file("hullo"), "-sigfile", signature, "-inkey", file(SEED)))
                .contains("failed");
    }

    @Test
    void shouldNotRepeatASecretThatWasGivenAsAnArgument() {
        assertThat(nkey(1, "-inkey", SEED, "-pubout")).contains("cannot read").doesNotContain(SEED);
        assertThat(passwd("", 2, "-p", "hunter2")).contains("--stdin").doesNotContain("hunter2");
    }

    @Test
    void shouldGenerateAPasswordWithItsHash() {
        List<String> lines = passwd("", 0, "-c", "4").lines().toList();

        assertThat(lines.get(0)).matches("pass: \\w{22}");
        assertThat(lines.get(1)).startsWith("bcrypt hash: $2a$04$");
        assertThat(Password.of(lines.get(1).replace("bcrypt hash: ", ""))
                        .matches(lines.get(0).replace("pass: ", "")))
                .isTrue();
    }

    @Test
    void shouldHashAPasswordFromStandardInput() {
        String hash = passwd("grüß dich\n", 0, "--stdin", "-c", "4").replace("bcrypt hash: ", "");

        assertThat(hash).startsWith("$2a$04$");
        assertThat(Password.of(hash).matches("grüß dich")).isTrue();
        assertThat(passwd("", 2, "--stdin")).contains("1 to 72 bytes");
        assertThat(passwd("x".repeat(73), 2, "--stdin")).contains("1 to 72 bytes");
    }
}
