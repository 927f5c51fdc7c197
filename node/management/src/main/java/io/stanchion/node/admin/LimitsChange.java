package io.stanchion.node.admin;

import static io.stanchion.node.admin.HumanFormat.count;

import io.stanchion.proto.admin.LimitChannelRequest;
import io.stanchion.proto.admin.LimitsInfo;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.command.ChannelLimitsProto;
import io.stanchion.proto.command.LimitReply;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.command.SetChannelLimitsProto;
import io.stanchion.proto.command.SetPatternLimitsProto;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Converts a request to change a channel's limits into a log command, and the log's reply into a sentence. */
final class LimitsChange {
    private static final long MILLIS_MAX = TimeUnit.DAYS.toMillis(100 * 365);

    private LimitsChange() {}

    static SetChannelLimitsProto of(LimitChannelRequest request) throws AdminException {
        return SetChannelLimitsProto.newBuilder()
                .setChannel(request.getChannel())
                .setChannelId(request.getChannelId())
                .setLimits(limits(request))
                .setReset(request.getReset())
                .build();
    }

    static SetPatternLimitsProto ofPattern(LimitChannelRequest request) throws AdminException {
        return SetPatternLimitsProto.newBuilder()
                .setPattern(request.getChannel())
                .setLimits(limits(request))
                .setReset(request.getReset())
                .build();
    }

    private static OwnLimitsProto limits(LimitChannelRequest request) throws AdminException {
        OwnLimitsProto.Builder limits = OwnLimitsProto.newBuilder();
        if (request.hasMaxMsgs()) {
            limits.setMaxMessages(checked(request.getMaxMsgs()));
        }
        if (request.hasMaxBytes()) {
            limits.setMaxBytes(checked(request.getMaxBytes()));
        }
        if (request.hasMaxAgeMillis()) {
            limits.setMaxAgeNanos(nanos(request.getMaxAgeMillis()));
        }
        if (request.hasMaxInactivityMillis()) {
            limits.setMaxInactivityNanos(nanos(request.getMaxInactivityMillis()));
        }
        if (request.hasMaxSubs()) {
            limits.setMaxSubscriptions(checked(request.getMaxSubs()));
        }
        OwnLimitsProto wanted = limits.build();
        if (wanted.equals(OwnLimitsProto.getDefaultInstance()) != request.getReset()) {
            throw new AdminException(
                    Refused.INVALID, "specify the limits to set, or use --reset to remove those set before");
        }
        return wanted;
    }

    static long nanos(long millis) throws AdminException {
        if (millis > MILLIS_MAX) {
            throw new AdminException(Refused.INVALID, "no time can be longer than a hundred years; 0 is unlimited");
        }
        return TimeUnit.MILLISECONDS.toNanos(checked(millis));
    }

    static long checked(long limit) throws AdminException {
        if (limit < 0) {
            throw new AdminException(Refused.INVALID, "a limit cannot be less than 0, which is unlimited");
        }
        return limit;
    }

    static String describe(LimitChannelRequest request, LimitReply reply) {
        String channel = "channel " + request.getChannel();
        String done =
                request.getReset() ? "removed the limits that were set for " + channel : "set limits of " + channel;
        return done + describe(inWords(reply.getFormer()), inWords(reply.getPresent())) + deleted(reply);
    }

    static String describePattern(LimitChannelRequest request, LimitReply reply) throws AdminException {
        String pattern = request.getChannel();
        String present = ", which stands for " + count(reply.getChannels(), "channel") + " at present";
        if (request.getReset() && !reply.getWasSet()) {
            return "no limits were set for " + pattern + ", so nothing was changed";
        } else if (request.getReset()) {
            return "no limits are set for " + pattern + " any more" + present + deleted(reply);
        }
        LimitsInfo limits = EffectiveLimits.of(pattern, limits(request));
        Map<String, String> words = EffectiveLimits.describe(limits);
        List<String> changes = limits.getSetByOperatorList().stream()
                .map(name -> name + " is " + words.get(name))
                .toList();
        return "set limits for " + pattern + present + ": " + HumanFormat.list(changes) + deleted(reply);
    }

    private static Map<String, String> inWords(ChannelLimitsProto limits) {
        return EffectiveLimits.describe(EffectiveLimits.of(limits));
    }

    /** The end of a sentence that says that limits were set. */
    static String describe(Map<String, String> former, Map<String, String> present) {
        List<String> changes = new ArrayList<>();
        present.forEach((name, value) -> {
            String before = former.getOrDefault(name, "");
            if (!before.equals(value)) {
                changes.add(name + " is " + value + " instead of " + before);
            }
        });
        return changes.isEmpty() ? ", with the same values as before" : ": " + HumanFormat.list(changes);
    }

    private static String deleted(LimitReply reply) {
        return reply.getMessages() == 0
                ? ""
                : "; deleted " + count(reply.getMessages(), "message") + " beyond the limits"
                        + (reply.getUnfinished() ? ", and more are to follow" : "");
    }
}
