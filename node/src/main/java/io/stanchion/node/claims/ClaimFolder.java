package io.stanchion.node.claims;

import io.stanchion.gateway.security.TokenException;
import io.stanchion.gateway.security.jwt.AccountBook;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.DeleteRequest;
import io.stanchion.gateway.security.jwt.Operators;
import io.stanchion.node.config.ResolverConfig;
import io.stanchion.node.config.ResolverConfig.Deletion;
import io.stanchion.node.disk.DurableFile;
import io.stanchion.node.disk.PrivateDirectory;
import io.stanchion.node.disk.Reasons;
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
 * The JWTs of all accounts, one file for each, as nats-server keeps them. Clients are checked against the {@link AccountBook} in memory, so a
 * login never waits for the disk. Owned by the thread that changes it; {@link #operators()} is for any thread.
 */
public final class ClaimFolder {
    private static final Logger log = LoggerFactory.getLogger(ClaimFolder.class);
    private static final String SUFFIX = ".jwt";
    private static final String DELETED = ".deleted";

    private final ResolverConfig config;
    private final Path folder;
    private Deletions deletions;
    private volatile Operators operators;

    private ClaimFolder(ResolverConfig config, Operators operators) {
        this.config = config;
        this.folder = Path.of(config.folder());
        this.deletions = new Deletions(folder);
        this.operators = operators;
    }

    /** Reads the folder. It is created if it is not there. */
    public static ClaimFolder open(ResolverConfig config, Operators operators) throws IOException {
        ClaimFolder opened = new ClaimFolder(config, operators);
        try {
            PrivateDirectory.create(opened.folder);
            opened.fill(operators);
        } catch (IOException e) {
            throw new IOException("resolver.dir: " + config.folder() + " cannot be used: " + Reasons.of(e), e);
        }
        return opened;
    }

    /** Fills in the accounts of the folder before clients are checked against other operators. */
    public void change(Operators changed) throws IOException {
        fill(changed);
        operators = changed;
    }

    /** The accounts in the configuration are there already. Those that are not in the folder yet, or later there than here, are written. */
    private void fill(Operators changed) throws IOException {
        AccountBook accounts = changed.accounts();
        Deletions kept = Deletions.read(folder, changed.trust());
        List<AccountJwt> configured = List.copyOf(accounts.all());
        for (AccountJwt account : configured) {
            removeDeleted(account, accounts, kept);
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*" + SUFFIX)) {
            for (Path file : files) {
                read(file, changed, kept);
            }
        }
        for (AccountJwt account : configured) {
            if (account.equals(accounts.find(account.head().subject()))) {
                write(account);
            }
        }
        deletions = kept;
    }

    private static void removeDeleted(AccountJwt configured, AccountBook accounts, Deletions deletions) {
        try {
            deletions.check(configured);
        } catch (TokenException e) {
            String key = configured.head().subject();
            accounts.remove(key);
            log.warn("nobody can connect to the account {} in resolver_preload: its JWT {}", key, e.getMessage());
        }
    }

    /** A file that is of no use does not keep the other accounts from connecting. */
    private static void read(Path file, Operators operators, Deletions deletions) {
        try {
            AccountJwt account =
                    operators.trust().read(JwtFile.read(file), Clock.systemUTC().instant());
            if (!file.getFileName().toString().equals(account.head().subject() + SUFFIX)) {
                throw new TokenException("belongs to another account than its name says");
            }
            deletions.check(account);
            adopt(account, operators);
        } catch (TokenException e) {
            log.warn("nobody can connect to the account in {}: its JWT {}", file, e.getMessage());
        }
    }

    private static void adopt(AccountJwt account, Operators operators) {
        if (operators.accounts().put(account) && account.wantsMappings()) {
            log.warn(
                    "mappings of the account {} have no effect here",
                    account.head().subject());
        }
    }

    private void write(AccountJwt account) throws IOException {
        Path file = file(account.head().subject());
        if (!JwtFile.holds(file, account.token())) {
            DurableFile.replace(file, account.token());
        }
    }

    /** The key has been checked, so it cannot lead out of the folder. */
    private Path file(String key) {
        return folder.resolve(key + SUFFIX);
    }

    Operators operators() {
        return operators;
    }

    /** Takes over the JWT of an account, if an operator has issued it. When this returns, it is on the disk. */
    AccountJwt save(String token) throws TokenException, IOException {
        AccountJwt account = operators.trust().read(token, Clock.systemUTC().instant());
        deletions.check(account);
        AccountBook accounts = operators.accounts();
        AccountJwt known = accounts.find(account.head().subject());
        if (known != null && known.head().issuedAt() > account.head().issuedAt()) {
            throw new TokenException("was issued before the one that is in use");
        }
        if (known == null && accounts.all().size() >= config.accountsMax()) {
            throw new TokenException("is for one account more than resolver.limit allows");
        }
        write(account);
        adopt(account, operators);
        return account;
    }

    ResolverConfig config() {
        return config;
    }

    /** The requests to delete accounts that have been obeyed, as the operators have signed them. */
    List<String> deletions() {
        return deletions.tokens();
    }

    /**
     * Disconnects the clients of the accounts. One that was issued again after the request stays, so that an old request cannot be repeated.
     *
     * @param token an operator's request
     * @return the keys of the accounts that were deleted
     */
    List<String> delete(String token) throws TokenException, IOException {
        DeleteRequest request = DeleteRequest.decode(token, operators.trust());
        if (config.deletion() == Deletion.REFUSED) {
            throw new TokenException("asks for a deletion, which needs resolver.allow_delete: true");
        }
        deletions.keep(token, request);
        List<String> deleted = new ArrayList<>();
        for (String key : request.accounts()) {
            AccountJwt account = operators.accounts().find(key);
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
            Files.move(file, folder.resolve(key + SUFFIX + DELETED), StandardCopyOption.REPLACE_EXISTING);
        }
        DurableFile.syncFolder(folder);
        operators.accounts().remove(key);
    }
}
