package io.stanchion.node.config.settings;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.stan.StanSubjects;
import io.stanchion.gateway.stan.partition.PartitionPatterns;
import io.stanchion.node.config.StreamingConfig.DeadLetterRule;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.type.ValueTypes;
import io.stanchion.raftsm.model.limits.ChannelPattern;
import java.util.ArrayList;
import java.util.List;

/** The setting {@code partitioning}, and the settings that must fit its list of channels. */
final class PartitionSettings {
    static final Setting<Boolean> PARTITIONING = Setting.of(
            Section.STREAMING,
            "partitioning",
            ValueTypes.BOOL,
            false,
            "serve only the channels in store_limits.channels");

    private PartitionSettings() {}

    static void check(SettingValues values, ConfigErrors errors) {
        if (!values.get(PARTITIONING)) {
            return;
        }
        PerChannelLimits sections = values.find(StoreLimitSettings.CHANNELS);
        if (sections == null || sections.byPattern().isEmpty()) {
            errors.add(
                    values.locationOf(PARTITIONING),
                    "stan: no configured channel; list the channels of this partition in store_limits, like"
                            + " channels { \"orders.>\": {} }");
            return;
        }
        sections.byPattern().forEach((pattern, section) -> {
            if (!StanSubjects.isInbox(Subject.of(pattern.text()))) {
                errors.add(section.location(), "the channels of a partition are NATS subjects; remove the blanks");
            }
        });
        checkDeadLetters(
                PartitionPatterns.of(sections.byPattern().keySet().stream()
                        .map(ChannelPattern::text)
                        .toList()),
                values,
                errors);
        boolean hasLinks = LinkSettings.areOn(values);
        if (hasLinks && !values.get(AccountSettings.MORE_STREAMING).isEmpty()) {
            errors.add(
                    values.locationOf(AccountSettings.MORE_STREAMING),
                    "streaming.more_accounts: a partition with links has streaming in one account; remove this setting,"
                            + " or partitioning");
        }
        if (values.get(ClusterSettings.ALLOW_ADD_REMOVE_NODE)
                && (hasLinks || ExternalNatsSettings.build(values).isOn())) {
            errors.add(
                    values.locationOf(ClusterSettings.ALLOW_ADD_REMOVE_NODE),
                    "allow_add_remove_node: every partition would obey the same request; remove it, and use"
                            + " \"stanchion cluster\" to change the members");
        }
    }

    /** A dead letter is stored in the same entry that settles its message, so both channels must be in one partition. */
    private static void checkDeadLetters(PartitionPatterns own, SettingValues values, ConfigErrors errors) {
        List<DeadLetterRule> rules = values.get(SettingDefinitions.DEAD_LETTERS);
        List<String> exempt = new ArrayList<>(); // channels that the next rule cannot match
        rules.stream()
                .map(DeadLetterRule::target)
                .filter(target -> !target.isEmpty())
                .forEach(exempt::add);
        for (DeadLetterRule rule : rules) {
            PartitionPatterns unmatched = PartitionPatterns.of(exempt);
            own.intersect(PartitionPatterns.of(List.of(rule.channel()))).patterns().stream()
                    .filter(origin -> !rule.target().isEmpty() && !unmatched.covers(origin))
                    .map(origin -> rule.target().replace(">", origin.toString()))
                    .filter(target -> !own.covers(Subject.of(target)))
                    .distinct()
                    .forEach(target -> errors.add(
                            values.locationOf(SettingDefinitions.DEAD_LETTERS),
                            "dead_letters: channel \"" + target + "\" is not in this partition; add it to"
                                    + " store_limits.channels, or name another channel with \"to\""));
            if (rule.durable().isEmpty() && rule.queue().isEmpty()) {
                exempt.add(rule.channel());
            }
        }
    }
}
