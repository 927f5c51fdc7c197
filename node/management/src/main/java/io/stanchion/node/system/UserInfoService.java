package io.stanchion.node.system;

import com.fasterxml.jackson.core.JsonGenerator;
import io.stanchion.gateway.core.ChannelPermissions;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.ReplyAuthorizer;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tells each client who it is and what it may do, in every account. Only the node that the client is connected to knows that, so requests
 * are not forwarded. The answer is written on the event loop of the client.
 */
final class UserInfoService {
    private static final Subject SUBJECT = Subject.of("$SYS.REQ.USER.INFO");

    private final ServerEnvelopeWriter envelope;

    UserInfoService(ServerEnvelopeWriter envelope) {
        this.envelope = envelope;
    }

    void serve(Account account) {
        var unused = account.router()
                .subscribe(SUBJECT, null, SubscriptionScope.IMPORT, message -> answer(account, message));
    }

    private boolean answer(Account account, Message message) {
        Subject inbox = message.reply();
        PublishingClient sender = message.sender();
        if (inbox == null || sender == null) {
            return false;
        }
        EventPublisher.publish(
                account.router(),
                inbox,
                ReplyAuthorizer.exclusiveRecipient(account.router(), sender, inbox),
                envelope.data(json -> write(json, account, sender)));
        return true;
    }

    private static void write(JsonGenerator json, Account account, PublishingClient sender) throws IOException {
        json.writeStringField("user", sender.user());
        json.writeStringField("account", account.name());
        json.writeStringField("account_name", account.name());
        Permissions permissions = sender.permissions();
        if (permissions.areAll()) {
            return;
        }
        json.writeObjectFieldStart("permissions");
        write(json, "publish", permissions.publish());
        write(json, "subscribe", permissions.subscribe());
        ChannelPermissions channels = permissions.channels();
        if (channels != null) {
            json.writeObjectFieldStart("channels");
            write(json, "publish", channels.publish());
            write(json, "subscribe", channels.subscribe());
            write(json, "client_ids", channels.clientIds());
            json.writeEndObject();
        }
        if (permissions.responsesMax() != 0) {
            json.writeObjectFieldStart("responses");
            json.writeNumberField("max", permissions.responsesMax());
            json.writeNumberField("ttl", TimeUnit.MILLISECONDS.toNanos(permissions.responseMillis()));
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    private static void write(JsonGenerator json, String name, SubjectRules rules) throws IOException {
        json.writeObjectFieldStart(name);
        write(json, "allow", rules.allow());
        write(json, "deny", rules.deny());
        json.writeEndObject();
    }

    /** Omits an empty list, as nats-server does. */
    private static void write(JsonGenerator json, String name, @Nullable List<SubjectRules.Entry> entries)
            throws IOException {
        if (entries != null && !entries.isEmpty()) {
            json.writeArrayFieldStart(name);
            for (SubjectRules.Entry entry : entries) {
                json.writeString(entry.toString());
            }
            json.writeEndArray();
        }
    }
}
