package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.Interest;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Scope;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.Login;
import org.jspecify.annotations.Nullable;

/** Messages of another account that clients of this account can subscribe to, under local subjects. Immutable. */
final class ImportedStream {
    private final Import definition;
    private final SubjectMapping back;
    private final Router exporter;

    ImportedStream(Import definition, Router exporter) {
        this.definition = definition;
        this.back = definition.mapping().reversed();
        this.exporter = exporter;
    }

    /** The part of this import that a client's pattern covers, as a pattern of the exporting account; null if there is no overlap. */
    @Nullable
    Subject exportedPattern(Subject pattern) {
        Subject common = SubjectMapping.overlap(pattern, definition.mapping().target());
        return common == null ? null : back.apply(common);
    }

    /**
     * Subscribes in the exporting account to the part of this import that a client's pattern covers.
     *
     * @return null if there is no overlap
     */
    @Nullable
    Interest subscribe(Subject pattern, @Nullable Subject queueGroup, Subscriber subscriber) {
        Subject exported = exportedPattern(pattern);
        return exported == null
                ? null
                : exporter.subscribe(exported, queueGroup, Scope.CLUSTER, new Importing(subscriber));
    }

    Router exporter() {
        return exporter;
    }

    /**
     * Streaming traffic stays in the exporting account, because it belongs to that account's users. As in nats-server, a request that was
     * imported itself is not forwarded. Otherwise two accounts could send it back and forth.
     */
    boolean exports(Message message) {
        return !(message.sender() instanceof ImportedService.Requester)
                && !message.isPrivate()
                && !exporter.streaming().isRequest(message.subject());
    }

    /** The message under its subject in this account. */
    Message imported(Message message) {
        return message.withSubjects(definition.mapping().apply(message.subject()), message.reply());
    }

    private final class Importing implements Subscriber {
        private final Subscriber subscriber;

        Importing(Subscriber subscriber) {
            this.subscriber = subscriber;
        }

        @Override
        public boolean deliver(Message message) {
            return exports(message) && Backpressure.tryExport(() -> subscriber.deliver(imported(message)));
        }

        @Override
        public void deliver(MessagePage page) {
            if (page.recipient() == null || !page.recipient().isPrivate()) {
                Backpressure.export(() ->
                        subscriber.deliver(page.withSubject(definition.mapping().apply(page.subject()))));
            }
        }

        @Override
        public Login login() {
            return Login.FOREIGN;
        }

        @Override
        public boolean isWritable() {
            return subscriber.isWritable();
        }
    }
}
