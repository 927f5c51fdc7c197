package io.stanchion.gateway.link.leaf;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.SubjectMatch;
import io.stanchion.proto.Login;
import org.jspecify.annotations.Nullable;

/** What may cross one leaf link. The rules of a link do not change, except for the replies that a message permits. */
interface LeafRules {
    /** The owner of the streaming sessions behind the link. */
    Login login();

    /** Decides which private messages the subscribers behind the link can receive. */
    Login subscriberLogin();

    /** For the streaming service: {@code publish} is what may come in, and {@code subscribe} what may go out. */
    Permissions permissions();

    /** Any thread: whether this node announces this interest to the other server. */
    boolean announces(Subject pattern, @Nullable Subject group);

    /** Any thread: whether this pattern is announced only for subscribers in this cluster. */
    boolean hidesOtherLinks(Subject pattern);

    /** Any thread: whether the other server may receive this message. */
    boolean sends(Message message);

    /**
     * Whether a message of the other server is published.
     *
     * @param match for the subject without a reply prefix
     */
    boolean takesMessage(SubjectMatch match);
}
