package io.stanchion.node.resolver;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.stanchion.node.monitor.RecordJsonWriter;
import java.util.List;

/** Writes the replies to {@code $SYS.REQ.CLAIMS} requests in the format of nats-server, with the identity of this node. */
public record ClaimReplies(String serverName, String serverId) {
    private static final int OK = 200;
    private static final int FAILED = 500;

    String done(String account, String message) {
        return RecordJsonWriter.compact(new Success(server(), new Result(account, OK, message)));
    }

    String failed(String account, String reason) {
        return RecordJsonWriter.compact(new Failure(server(), new Cause(account, FAILED, reason)));
    }

    String keys(List<String> accounts) {
        return RecordJsonWriter.compact(new Keys(server(), accounts));
    }

    private Server server() {
        return new Server(serverName, serverId);
    }

    private record Server(String name, String id) {}

    private record Success(Server server, Result data) {}

    private record Result(@JsonInclude(NON_EMPTY) String account, int code, String message) {}

    private record Failure(Server server, Cause error) {}

    private record Cause(@JsonInclude(NON_EMPTY) String account, int code, String description) {}

    private record Keys(Server server, List<String> data) {}
}
