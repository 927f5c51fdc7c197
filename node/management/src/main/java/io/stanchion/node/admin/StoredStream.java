package io.stanchion.node.admin;

import io.stanchion.gateway.core.account.Account;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamInfo;
import io.stanchion.proto.jetstream.StreamState;
import java.util.Comparator;

/** A stream at one moment. */
public record StoredStream(long id, String account, StreamInfo info) {
    static final Comparator<StoredStream> BY_NAME =
            Comparator.comparing(StoredStream::account).thenComparing(StoredStream::name);

    /** The name by which an operator finds a stream: {@code ACCOUNT/NAME}, or only the name in the global account. */
    public static String qualifiedName(String account, String name) {
        return account.equals(Account.GLOBAL) ? name : account + "/" + name;
    }

    public String qualifiedName() {
        return qualifiedName(account, name());
    }

    public String name() {
        return config().getName();
    }

    public StreamConfig config() {
        return info.getConfig();
    }

    public StreamState state() {
        return info.getState();
    }

    /** A name without an account stands for the streams of that name in all accounts. */
    boolean isCalled(String wanted) {
        return wanted.equals(name()) || wanted.equals(account + "/" + name());
    }
}
