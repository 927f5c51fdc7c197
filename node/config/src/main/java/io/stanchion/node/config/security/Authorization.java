package io.stanchion.node.config.security;

import io.stanchion.gateway.core.ChannelPermissions;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.security.CalloutService;
import io.stanchion.gateway.security.User;
import io.stanchion.node.config.type.ValueTypes;
import io.stanchion.proto.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The block {@code authorization}: who may connect.
 *
 * @param isSingle whether the only user, or the token, is set directly in the block
 * @param requiresProxy applies to each single user or token, also to that of a flag or of another port
 */
public record Authorization(
        List<User> users,
        boolean isSingle,
        Duration timeout,
        @Nullable CalloutService callout,
        boolean requiresProxy) {
    /** Formats the block as configuration lines, without secrets. */
    String show() {
        List<String> parts = new ArrayList<>();
        parts.add("timeout: \"" + GoDuration.print(timeout) + '"');
        parts.add("users: " + showUsers(users));
        if (callout != null) {
            parts.add("auth_callout: " + AuthCalloutReader.show(callout));
        }
        return "{ " + String.join(", ", parts) + " }";
    }

    static String showUsers(List<User> users) {
        return users.stream().map(Authorization::show).collect(Collectors.joining(", ", "[", "]"));
    }

    private static String show(User user) {
        List<String> parts = new ArrayList<>();
        if (user.nkey() != null) {
            parts.add("nkey: " + user.name());
        } else if (user.name().equals(User.TOKEN)) {
            parts.add("token: \"" + user.password() + '"');
        } else {
            parts.add("user: " + ValueTypes.TEXT.show(user.name()));
            if (user.password() != null && !user.logsInByName()) {
                parts.add("password: \"" + user.password() + '"');
            }
        }
        if (!user.permissions().areAll() || user.permissions().responsesMax() != 0) {
            parts.add("permissions: " + show(user.permissions()));
        }
        if (user.requiresProxy()) {
            parts.add("proxy_required: true");
        }
        if (!user.connectionTypes().isEmpty()) {
            parts.add("allowed_connection_types: " + user.connectionTypes());
        }
        return "{ " + String.join(", ", parts) + " }";
    }

    private static String show(Permissions permissions) {
        List<String> parts = new ArrayList<>();
        parts.add("publish: " + show(permissions.publish()));
        parts.add("subscribe: " + show(permissions.subscribe()));
        if (permissions.responsesMax() != 0) {
            parts.add("allow_responses: { max: " + permissions.responsesMax() + ", expires: \""
                    + permissions.responseMillis() + "ms\" }");
        }
        ChannelPermissions channels = permissions.channels();
        if (channels != null) {
            parts.add("channels: { publish: " + show(channels.publish()) + ", subscribe: " + show(channels.subscribe())
                    + ", client_ids: " + show(channels.clientIds()) + " }");
        }
        return "{ " + String.join(", ", parts) + " }";
    }

    public static String show(SubjectRules rules) {
        List<SubjectRules.Entry> allowed = rules.allow();
        return "{ allow: " + (allowed == null ? "\">\"" : show(allowed)) + ", deny: " + show(rules.deny()) + " }";
    }

    private static String show(List<SubjectRules.Entry> entries) {
        return entries.stream()
                .map(entry -> ValueTypes.TEXT.show(entry.toString()))
                .toList()
                .toString();
    }
}
