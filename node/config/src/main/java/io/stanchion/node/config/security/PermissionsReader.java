package io.stanchion.node.config.security;

import io.stanchion.gateway.core.ChannelPermissions;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Block;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.FeaturePredicate;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.ValueTypes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Reads a block {@code permissions} of nats-server. */
public final class PermissionsReader {
    private static final int ANSWERS_MAX = 1;
    private static final Duration ANSWER_TIME = Duration.ofMinutes(2);
    private static final String PUBLISH_KEYS = "publish pub import";
    private static final String SUBSCRIBE_KEYS = "subscribe sub export";
    private static final String ALLOWING_KEYS = "allow " + PUBLISH_KEYS + " " + SUBSCRIBE_KEYS;
    private static final String ANSWER_KEYS = "allow_responses allow_response publish_allow_responses";

    private static final String CHANNELS_KEY = "channels";

    private final List<Fault> faults;

    public PermissionsReader(List<Fault> faults) {
        this.faults = faults;
    }

    /** Warns of each empty list of allowed subjects in a block with users, because its author may expect it to allow nothing. */
    public static void warnOfEmptyLists(String key, ConfigValue value, ConfigErrors errors) {
        if (value instanceof Block block && !key.equalsIgnoreCase(CHANNELS_KEY)) {
            // With allow_responses, an empty publish list does allow only replies.
            boolean mayAnswer = isOn(new BlockReader(block, new ArrayList<>()).take(ANSWER_KEYS));
            block.map().entries().stream()
                    .filter(entry -> !(mayAnswer && isAmong(PUBLISH_KEYS, entry.key())))
                    .forEach(entry -> warnOfEmptyLists(entry.key(), entry.value(), errors));
        } else if (value instanceof Listing list) {
            list.elements().forEach(element -> warnOfEmptyLists("", element, errors));
            if (list.elements().isEmpty() && isAmong(ALLOWING_KEYS, key)) {
                errors.warn(
                        value.location(),
                        key
                                + ": an empty list restricts nothing, as in nats-server; to allow nothing, write deny: \">\"");
            }
        }
    }

    private static boolean isAmong(String keys, String key) {
        return List.of(keys.split(" ", -1)).contains(key.toLowerCase(Locale.ROOT));
    }

    private static boolean isOn(@Nullable ConfigValue answers) {
        return answers != null && (answers.text() == null || !FeaturePredicate.isOff(answers));
    }

    public Permissions read(ConfigValue value) {
        BlockReader block = new BlockReader(value, faults);
        ConfigValue channels = block.take(CHANNELS_KEY);
        // A user with channel permissions may do only what is listed.
        SubjectRules missing = channels == null ? SubjectRules.ALL : SubjectRules.NONE;
        SubjectRules publish = rules("publish", block.take(PUBLISH_KEYS), false, missing);
        SubjectRules subscribe = rules("subscribe", block.take(SUBSCRIBE_KEYS), true, missing);
        ConfigValue answers = block.take(ANSWER_KEYS);
        block.finish();
        Permissions read = new Permissions(publish, subscribe, 0, 0, channels == null ? null : channels(channels));
        return answers == null || !isOn(answers) ? read : withAnswers(read, answers);
    }

    private ChannelPermissions channels(ConfigValue value) {
        BlockReader block = new BlockReader(value, faults);
        ChannelPermissions channels = new ChannelPermissions(
                rules("channels.publish", block.take("publish pub"), false, SubjectRules.NONE),
                rules("channels.subscribe", block.take("subscribe sub"), true, SubjectRules.NONE),
                rules("channels.client_ids", block.take("client_ids"), false, SubjectRules.ALL));
        block.finish();
        return channels;
    }

    private Permissions withAnswers(Permissions read, ConfigValue value) {
        Long max = null;
        Duration expires = null;
        if (value instanceof Block) {
            BlockReader block = new BlockReader(value, faults);
            max = block.take("max max_msgs max_messages max_responses", ValueTypes.NUMBER);
            expires = block.take("expires expiration ttl", ValueTypes.TIME);
            block.finish();
        } else if (!FeaturePredicate.isOn(value)) {
            faults.add(new Fault(value.location(), "allow_responses: must be true, or a block with max and expires"));
        }
        int answersMax = max == null || max == 0 ? ANSWERS_MAX : max.intValue();
        Duration time = expires == null || expires.isZero() ? ANSWER_TIME : expires;
        return new Permissions(
                read.publish(),
                read.subscribe(),
                answersMax < 0 ? -1 : answersMax,
                time.isNegative() ? -1 : time.toMillis(),
                read.channels());
    }

    /** One subject, a list of them, or a block with {@code allow} and {@code deny}. */
    private SubjectRules rules(String key, @Nullable ConfigValue value, boolean withGroups, SubjectRules missing) {
        if (value == null) {
            return missing;
        }
        if (!(value instanceof Block)) {
            return new SubjectRules(allowed(key, value, withGroups), List.of());
        }
        BlockReader block = new BlockReader(value, faults);
        ConfigValue allow = block.take("allow");
        ConfigValue deny = block.take("deny");
        block.finish();
        return new SubjectRules(
                allow == null ? null : allowed(key + ".allow", allow, withGroups),
                deny == null ? List.of() : entries(key + ".deny", deny, withGroups));
    }

    /** Null for all subjects. As in nats-server, an empty list of subjects is the same as no list. An empty list of channels allows none. */
    private @Nullable List<SubjectRules.Entry> allowed(String key, ConfigValue value, boolean withGroups) {
        List<SubjectRules.Entry> entries = entries(key, value, withGroups);
        return entries.isEmpty() && !key.startsWith(CHANNELS_KEY) ? null : entries;
    }

    private List<SubjectRules.Entry> entries(String key, ConfigValue value, boolean withGroups) {
        List<SubjectRules.Entry> entries = new ArrayList<>();
        for (ConfigValue element : value.asList()) {
            String text = element.text();
            try {
                SubjectRules.Entry entry = SubjectRules.Entry.parse(text == null ? "" : text);
                if (entry.group() != null && !withGroups) {
                    throw new IllegalArgumentException("has a queue group, which only a subscription can have");
                }
                entries.add(entry);
            } catch (IllegalArgumentException e) {
                faults.add(new Fault(element.location(), key + ": " + e.getMessage()));
            }
        }
        return List.copyOf(entries);
    }
}
