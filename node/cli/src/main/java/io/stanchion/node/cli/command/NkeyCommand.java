package io.stanchion.node.cli.command;

import io.stanchion.gateway.security.Nkey;
import io.stanchion.gateway.security.Nkey.Role;
import io.stanchion.gateway.security.NkeyCodec;
import io.stanchion.gateway.security.NkeyPair;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code stanchion nkey}, with the options and the output of NATS' {@code nk}. */
@Command(
        name = "nkey",
        description = {
            "Makes nkeys, shows their public keys, signs and verifies.",
            "For a new user: stanchion nkey -gen user > user.nk; stanchion nkey -inkey user.nk -pubout"
        },
        sortOptions = false,
        mixinStandardHelpOptions = true)
final class NkeyCommand extends BaseCommand implements Callable<Integer> {
    private static final int STATUS_FAILED = 1;

    @Option(
            names = {"-gen", "--gen"},
            paramLabel = "TYPE",
            completionCandidates = Types.class,
            description = "Prints a new seed, which is secret. The types are ${COMPLETION-CANDIDATES}.")
    private @Nullable String type;

    @Option(
            names = {"-pubout", "--pubout"},
            description = "Prints the public key, with -gen or -inkey.")
    private boolean printsPublicKey;

    @Option(
            names = {"-inkey", "--inkey"},
            paramLabel = "FILE",
            description = "A file with a seed, or a credentials file.")
    private @Nullable Path seedFile;

    @Option(
            names = {"-sign", "--sign"},
            paramLabel = "FILE",
            description = "Prints the signature of this file, with -inkey.")
    private @Nullable Path fileToSign;

    @Option(
            names = {"-verify", "--verify"},
            paramLabel = "FILE",
            description = "Verifies this file, with -sigfile and either -pubin or -inkey.")
    private @Nullable Path fileToVerify;

    @Option(
            names = {"-sigfile", "--sigfile"},
            paramLabel = "FILE",
            description = "A file with a signature.")
    private @Nullable Path signatureFile;

    @Option(
            names = {"-pubin", "--pubin"},
            paramLabel = "FILE",
            description = "A file with a public key.")
    private @Nullable Path publicKeyFile;

    @Option(
            names = {"-pre", "--pre"},
            paramLabel = "TEXT",
            description = "With -gen: searches a public key that has this text after its first letter.")
    private String prefix = "";

    @Option(
            names = {"-maxpre", "--maxpre"},
            paramLabel = "N",
            description = "The most keys that -pre tries. Default: ${DEFAULT-VALUE}")
    private long attemptsMax = 10_000_000;

    @Option(
            names = {"-e", "--entropy"},
            paramLabel = "FILE",
            description = "With -gen: takes the seed from the first 32 bytes of this file.")
    private @Nullable Path entropyFile;

    /** The values of {@code -gen}. */
    static final class Types implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Stream.of(Role.values())
                    .map(role -> role.name().toLowerCase(Locale.ROOT))
                    .iterator();
        }
    }

    @Override
    public Integer call() {
        try {
            output().forEach(out()::println);
            return CommandLine.ExitCode.OK;
        } catch (IOException e) {
            err().println(e.getMessage());
            return STATUS_FAILED;
        }
    }

    private List<String> output() throws IOException {
        if (type != null) {
            NkeyPair pair = generate(roleOf(type));
            return printsPublicKey || !prefix.isEmpty() ? List.of(pair.seed(), pair.publicKey()) : List.of(pair.seed());
        } else if (entropyFile != null || !prefix.isEmpty()) {
            throw usage("-e and -pre need -gen");
        } else if (fileToSign != null) {
            return List.of(signer("-sign needs -inkey").sign(KeyFiles.read(fileToSign)));
        } else if (fileToVerify != null) {
            verify(fileToVerify);
            return List.of("Verified OK");
        } else if (seedFile != null && printsPublicKey) {
            return List.of(KeyFiles.readSeed(seedFile).publicKey());
        }
        throw usage("use -gen, -sign, -verify, or -inkey with -pubout");
    }

    private Role roleOf(String name) {
        return Stream.of(Role.values())
                .filter(role ->
                        role.name().equalsIgnoreCase(name) || (role == Role.CURVE && name.equalsIgnoreCase("x25519")))
                .findFirst()
                .orElseThrow(() -> usage("-gen takes one of " + String.join(", ", new Types())));
    }

    private NkeyPair generate(Role role) throws IOException {
        if (entropyFile == null) {
            return search(role, prefix.toUpperCase(Locale.ROOT));
        } else if (!prefix.isEmpty()) {
            throw usage("use either -e or -pre");
        }
        byte[] seed = KeyFiles.read(entropyFile, NkeyCodec.KEY_BYTES);
        if (seed.length < NkeyCodec.KEY_BYTES) {
            throw new IOException(entropyFile + " has fewer than " + NkeyCodec.KEY_BYTES + " bytes");
        }
        return new NkeyPair(role, seed);
    }

    private NkeyPair search(Role role, String wanted) throws IOException {
        if (!wanted.matches("([A-D][A-Z2-7]*)?")) { // the second digit of a key has only two bits of the key
            throw usage("-pre must begin with A, B, C or D, and have only letters and the digits 2 to 7");
        }
        SecureRandom random = new SecureRandom();
        byte[] seed = new byte[NkeyCodec.KEY_BYTES];
        for (long attempt = 0; attempt < attemptsMax; attempt++) {
            random.nextBytes(seed);
            NkeyPair pair = new NkeyPair(role, seed);
            if (pair.publicKey().startsWith(wanted, 1)) {
                return pair;
            }
        }
        throw new IOException("found no such key; shorten -pre, or raise -maxpre");
    }

    private NkeyPair signer(String problemWithoutSeed) throws IOException {
        if (seedFile == null) {
            throw usage(problemWithoutSeed);
        }
        NkeyPair pair = KeyFiles.readSeed(seedFile);
        if (pair.role() == Role.CURVE) {
            throw new IOException(seedFile + " has a curve key, which cannot sign; use a key of another type");
        }
        return pair;
    }

    private void verify(Path file) throws IOException {
        if (signatureFile == null) {
            throw usage("-verify needs -sigfile");
        }
        String signature = KeyFiles.lines(signatureFile).collect(Collectors.joining());
        if (!verifier().hasSigned(KeyFiles.read(file), signature)) {
            throw new IOException("signature verification failed");
        }
    }

    private Nkey verifier() throws IOException {
        if (seedFile == null && publicKeyFile != null) {
            return KeyFiles.readPublicKey(publicKeyFile);
        }
        NkeyPair pair = signer("-verify needs -pubin or -inkey");
        return Objects.requireNonNull(Nkey.parse(pair.role(), pair.publicKey()));
    }
}
