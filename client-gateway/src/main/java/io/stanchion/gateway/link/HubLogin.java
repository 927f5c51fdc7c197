package io.stanchion.gateway.link;

/**
 * The login of one link of a hub that dials.
 *
 * @param ofUser from {@link LinkGroup#ofDiallingHub}
 * @param isRestricted whether permissions limit the user
 */
public record HubLogin(LinkGroup ofUser, boolean isRestricted) {
    /** Why a link is closed that {@link LinkServingCoordinator#wouldSplitHub would split its hub}. */
    public static final String SPLIT_REASON =
            "the user of this hub has permissions on only some nodes; reload the same configuration on all nodes";

    /**
     * A hub may have a user or a certificate for each of its links. Unrestricted users trust each other, so their links under one name lead to one
     * hub. A restricted user must not be able to take the place of another user, so its links stay apart.
     */
    public LinkGroup group() {
        return isRestricted ? ofUser : ofUser.withoutUser();
    }

    static HubLogin parse(String text) {
        String[] fields = text.split(" ", 2);
        return new HubLogin(new LinkGroup(fields[1], true), Boolean.parseBoolean(fields[0]));
    }

    String toText() {
        return isRestricted + " " + ofUser.name();
    }
}
