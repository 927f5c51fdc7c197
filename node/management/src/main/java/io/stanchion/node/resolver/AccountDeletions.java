package io.stanchion.node.resolver;

import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.jwt.AccountDeleteRequest;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.gateway.security.jwt.TrustedOperators;
import io.stanchion.node.storage.AtomicFileWriter;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The signed requests to delete accounts, one file for each. They are kept after the deletion: a node that was not running at that time
 * still has the JWTs, and would bring the accounts back to the others. Owned by the thread that changes the directory.
 */
final class AccountDeletions {
    private static final Logger log = LoggerFactory.getLogger(AccountDeletions.class);
    private static final String SUFFIX = ".deletion";

    private final Path directory;
    private final List<String> tokens = new ArrayList<>();

    /** When the latest request for an account was issued, by the key of the account. */
    private final Map<String, Long> times = new HashMap<>();

    AccountDeletions(Path dir) {
        this.directory = dir;
    }

    /** Requests of operators who are no longer trusted do not count. */
    static AccountDeletions read(Path dir, TrustedOperators trustedOperators) throws IOException {
        AccountDeletions found = new AccountDeletions(dir);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(dir, "*" + SUFFIX)) {
            for (Path file : files) {
                try {
                    String token = JwtFile.read(file);
                    found.add(token, AccountDeleteRequest.decode(token, trustedOperators));
                } catch (JwtException e) {
                    log.warn("the deletion in {} does not count: its JWT {}", file, e.getMessage());
                }
            }
        }
        return found;
    }

    private void add(String token, AccountDeleteRequest request) {
        tokens.add(token);
        request.accounts().forEach(key -> times.merge(key, request.issuedAt(), Math::max));
    }

    /** When this returns, the request is on disk. A redundant request is not written again. */
    void keep(String token, AccountDeleteRequest request) throws IOException {
        if (request.accounts().stream().anyMatch(key -> !isDeleted(key, request.issuedAt()))) {
            AtomicFileWriter.replace(directory.resolve(Nuid.next() + SUFFIX), token);
            add(token, request);
        }
    }

    private boolean isDeleted(String key, long issuedAt) {
        Long deletedAt = times.get(key);
        return deletedAt != null && issuedAt <= deletedAt;
    }

    /** An account that was issued again after its deletion is a new one. */
    void check(AccountJwt account) throws JwtException {
        if (isDeleted(account.head().subject(), account.head().issuedAt())) {
            throw new JwtException("was issued before the account was deleted; only a newly issued one brings it back");
        }
    }

    /** The requests as the operators have signed them. */
    List<String> tokens() {
        return List.copyOf(tokens);
    }
}
