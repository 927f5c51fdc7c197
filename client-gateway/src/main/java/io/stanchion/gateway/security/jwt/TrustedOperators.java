package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.JwtException.Failure;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The operators that the configuration trusts.
 *
 * @param issuers keys that may issue accounts
 * @param strictIssuers the issuers whose accounts may issue users only with signing keys
 * @param systemAccount public key; empty if there is none
 * @param pinnedAccounts the only accounts that may connect, besides the system account; empty for all
 */
public record TrustedOperators(
        Set<String> issuers, Set<String> strictIssuers, String systemAccount, Set<String> pinnedAccounts) {
    public static TrustedOperators of(List<OperatorJwt> operators, String systemAccount, Set<String> pinnedAccounts) {
        return new TrustedOperators(
                operators.stream()
                        .flatMap(operator -> operator.issuers().stream())
                        .collect(Collectors.toUnmodifiableSet()),
                operators.stream()
                        .filter(OperatorJwt::wantsSigningKeys)
                        .flatMap(operator -> operator.issuers().stream())
                        .collect(Collectors.toUnmodifiableSet()),
                systemAccount,
                Set.copyOf(pinnedAccounts));
    }

    /** Reads the JWT of an account, and checks that one of the operators has issued it and that it is valid now. */
    public AccountJwt read(String token, Instant now) throws JwtException {
        AccountJwt account = read(token);
        account.head().checkTime(now, Failure.ACCOUNT_EXPIRED);
        return account;
    }

    /** Reads the JWT of an account, and checks that one of the operators has issued it. It may have expired. */
    public AccountJwt read(String token) throws JwtException {
        AccountJwt account = AccountJwt.decode(token);
        if (!issuers.contains(account.head().issuer())) {
            throw new JwtException("is not signed by an operator of this server");
        }
        return account;
    }

    boolean allowsAccount(String account) {
        return pinnedAccounts.isEmpty() || pinnedAccounts.contains(account) || account.equals(systemAccount);
    }

    /** Whether the account lets this key issue users. */
    boolean isIssuer(AccountJwt account, String key) {
        boolean isOwn = key.equals(account.head().subject());
        return isOwn
                ? !strictIssuers.contains(account.head().issuer())
                : account.signingKeys().containsKey(key);
    }
}
