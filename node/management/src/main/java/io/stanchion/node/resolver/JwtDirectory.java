package io.stanchion.node.resolver;

import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.jwt.AccountDeleteRequest;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.AccountJwtCache;
import io.stanchion.gateway.security.jwt.JwtAuthenticator;
import io.stanchion.node.config.ResolverConfig;
import io.stanchion.node.config.ResolverConfig.Deletion;
import io.stanchion.node.config.io.IoErrors;
import io.stanchion.node.storage.AtomicFileWriter;
import io.stanchion.node.storage.PrivateDirectory;
import io.stanchion.platform.FileOperations;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JWTs of all accounts, one file for each, as nats-server keeps them. Clients are checked against the {@link AccountJwtCache} in memory, so a
 * login never waits for the disk. Owned by the thread that changes it; {@link #jwtAuthenticator()} is for any thread.
 */
final class JwtDirectory {
    private static final Logger log = LoggerFactory.getLogger(JwtDirectory.class);
    private static final String DELETED = ".deleted";

    /** nats-account-server can put each file into a subdirectory with the last two characters of its key. These are only read. */
    private static final String SHARDS = "[A-Z2-7][A-Z2-7]";

    private final ResolverConfig config;
    private final Path directory;
    private AccountDeletions deletions;
    private volatile JwtAuthenticator jwtAuthenticator;

    private JwtDirectory(ResolverConfig config, JwtAuthenticator jwtAuthenticator) {
        this.config = config;
        this.directory = Path.of(config.directory());
        this.deletions = new AccountDeletions(directory);
        this.jwtAuthenticator = jwtAuthenticator;
    }

    /** Reads the directory, creating it if necessary. */
    static JwtDirectory open(ResolverConfig config, JwtAuthenticator jwtAuthenticator) throws IOException {
        JwtDirectory opened = new JwtDirectory(config, jwtAuthenticator);
        try {
            PrivateDirectory.create(opened.directory);
            opened.fill(jwtAuthenticator);
        } catch (IOException e) {
            throw new IOException("resolver.dir: " + config.directory() + " cannot be used: " + IoErrors.of(e), e);
        }
        return opened;
    }

    /** Loads the accounts of the directory before clients are checked against other operators. */
    void change(JwtAuthenticator changed) throws IOException {
        fill(changed);
        jwtAuthenticator = changed;
    }

    /** The preloaded accounts are already cached. Writes those that are missing from the directory or newer than the stored JWT. */
    private void fill(JwtAuthenticator changed) throws IOException {
        AccountJwtCache accounts = changed.accounts();
        AccountDeletions kept = AccountDeletions.read(directory, changed.trustedOperators());
        List<AccountJwt> configured = List.copyOf(accounts.all());
        for (AccountJwt account : configured) {
            removeDeleted(account, accounts, kept);
        }
        try (DirectoryStream<Path> shards = Files.newDirectoryStream(directory, SHARDS)) {
            for (Path shard : shards) {
                readAll(shard, changed, kept);
            }
        }
        readAll(directory, changed, kept);
        for (AccountJwt account : configured) {
            if (account.equals(accounts.find(account.head().subject()))) {
                write(account);
            }
        }
        deletions = kept;
    }

    private static void removeDeleted(AccountJwt configured, AccountJwtCache accounts, AccountDeletions deletions) {
        try {
            deletions.check(configured);
        } catch (JwtException e) {
            String key = configured.head().subject();
            accounts.remove(key);
            log.warn("no client can connect to the account {} in resolver_preload: its JWT {}", key, e.getMessage());
        }
    }

    private static void readAll(Path directory, JwtAuthenticator jwtAuthenticator, AccountDeletions deletions)
            throws IOException {
        for (Path file : JwtFile.allIn(directory)) {
            read(file, jwtAuthenticator, deletions);
        }
    }

    /** An unusable file does not keep the other accounts from connecting. */
    private static void read(Path file, JwtAuthenticator jwtAuthenticator, AccountDeletions deletions) {
        try {
            AccountJwt account = jwtAuthenticator
                    .trustedOperators()
                    .readEvenIfExpired(JwtFile.read(file), Clock.systemUTC().instant());
            JwtFile.checkName(file, account);
            deletions.check(account);
            jwtAuthenticator.accounts().put(account);
        } catch (JwtException e) {
            log.warn("no client can connect to the account in {}: its JWT {}", file, e.getMessage());
        }
    }

    private void write(AccountJwt account) throws IOException {
        Path file = file(account.head().subject());
        if (!JwtFile.holds(file, account.token())) {
            AtomicFileWriter.replace(file, account.token());
        }
    }

    private Path file(String key) {
        return JwtFile.of(directory, key);
    }

    JwtAuthenticator jwtAuthenticator() {
        return jwtAuthenticator;
    }

    /** Stores the JWT of an account, if an operator has issued it. When this returns, the JWT is on disk. */
    AccountJwt save(String token) throws JwtException, IOException {
        AccountJwt account = jwtAuthenticator
                .trustedOperators()
                .read(token, Clock.systemUTC().instant());
        deletions.check(account);
        AccountJwtCache accounts = jwtAuthenticator.accounts();
        AccountJwt known = accounts.find(account.head().subject());
        if (known != null && known.head().issuedAt() > account.head().issuedAt()) {
            throw new JwtException("was issued before the one that is in use");
        }
        if (known == null && accounts.all().size() >= config.accountsMax()) {
            throw new JwtException("is for one account more than resolver.limit allows");
        }
        write(account);
        jwtAuthenticator.accounts().put(account);
        return account;
    }

    ResolverConfig config() {
        return config;
    }

    /** The deletion requests that were carried out, as the operators signed them. */
    List<String> deletions() {
        return deletions.tokens();
    }

    /**
     * Disconnects the clients of the accounts. An account that was issued again after the request stays, so that an old request cannot be
     * replayed.
     *
     * @param token an operator's request
     * @return the keys of the accounts that were deleted
     */
    List<String> delete(String token) throws JwtException, IOException {
        AccountDeleteRequest request = AccountDeleteRequest.decode(token, jwtAuthenticator.trustedOperators());
        if (config.deletion() == Deletion.REFUSED) {
            throw new JwtException("asks for a deletion, which needs resolver.allow_delete: true");
        }
        deletions.keep(token, request);
        List<String> deleted = new ArrayList<>();
        for (String key : request.accounts()) {
            AccountJwt account = jwtAuthenticator.accounts().find(key);
            if (account != null && account.head().issuedAt() <= request.issuedAt()) {
                delete(account);
                deleted.add(key);
            }
        }
        return deleted;
    }

    private void delete(AccountJwt account) throws IOException {
        String key = account.head().subject();
        Path file = file(key);
        if (config.deletion() == Deletion.REMOVES) {
            Files.deleteIfExists(file);
        } else if (Files.exists(file)) {
            Files.move(file, directory.resolve(file.getFileName() + DELETED), StandardCopyOption.REPLACE_EXISTING);
        }
        FileOperations.syncDirectory(directory);
        jwtAuthenticator.accounts().remove(key);
    }
}
