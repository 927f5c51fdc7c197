package io.stanchion.node.config.security;

import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.jwt.AccountJwt;
import io.stanchion.node.config.syntax.ConfigMap.Entry;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Unreadable;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.NestedType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Reads the block {@code resolver_preload} of nats-server: public keys of accounts, and their JWTs. */
public final class ResolverPreloadType extends NestedType<List<AccountJwt>> {
    public ResolverPreloadType() {
        super("a block in { } with the public keys of accounts and their JWTs");
    }

    @Override
    public List<AccountJwt> read(ConfigValue value, List<Fault> faults) throws InvalidValueException {
        if (!(value instanceof Block block)) {
            throw invalidValue(value);
        }
        List<AccountJwt> accounts = new ArrayList<>();
        for (Entry entry : block.map().entries()) {
            String text = entry.value().text();
            if (entry.value() instanceof Unreadable) {
                continue;
            }
            try {
                AccountJwt account = AccountJwt.decode(text == null ? "" : text);
                if (account.head().subject().equals(entry.key())) {
                    accounts.add(account);
                } else {
                    faults.add(new Fault(entry.location(), "this is the JWT of another account than that of the key"));
                }
            } catch (JwtException e) {
                faults.add(new Fault(entry.location(), "the JWT of this account " + e.getMessage()));
            }
        }
        return List.copyOf(accounts);
    }

    @Override
    public String show(List<AccountJwt> value) {
        return value.isEmpty()
                ? ""
                : value.stream()
                        .map(account -> account.head().subject() + ": " + account.token())
                        .collect(Collectors.joining(", ", "{ ", " }"));
    }
}
