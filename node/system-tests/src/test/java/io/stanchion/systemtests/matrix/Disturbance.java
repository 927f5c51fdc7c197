package io.stanchion.systemtests.matrix;

/** What happens between the messages. Each case goes through all disturbances, in the order that the seed gives. */
enum Disturbance {
    ABSENCE {
        @Override
        void apply(Matrix matrix) {
            matrix.changeInterest("leave", Run::leave);
            matrix.produce("away");
            matrix.step("return", Run::rejoin);
            matrix.produce("returned");
        }
    },
    ABSENCE_WITH_BYSTANDER {
        @Override
        void apply(Matrix matrix) {
            matrix.changeInterest("leave", Run::leave);
            matrix.changeInterest("add a bystander", Run::addBystander);
            matrix.produce("overheard");
            matrix.step("remove the bystander", Run::removeBystander);
            matrix.step("return", Run::rejoin);
        }
    },
    RELOAD {
        @Override
        void apply(Matrix matrix) {
            matrix.change(network -> network.reload(AccountSettings.UNRELATED_OFF, AccountSettings.UNRELATED_ON));
            matrix.produce("reloaded");
        }
    },
    RELOAD_WITHOUT_SHARING {
        @Override
        void apply(Matrix matrix) {
            matrix.change(network -> network.reload(AccountSettings.SHARING_ON, AccountSettings.SHARING_OFF));
            matrix.produce("unshared");
            matrix.change(network -> network.reload(AccountSettings.SHARING_OFF, AccountSettings.SHARING_ON));
            matrix.produce("reshared");
        }
    },
    /** The reference has no leader, so the change must be invisible. */
    LEADER_CHANGE {
        @Override
        void apply(Matrix matrix) {
            matrix.produceDuring(Network::changeLeader, "handover", each -> true);
            matrix.produce("new-leader");
        }
    },
    /** A message on the link of a dying node is lost with any server, so cases with a link do not produce during the election. */
    LEADER_KILL {
        @Override
        void apply(Matrix matrix) {
            matrix.killLeaders();
            matrix.produceDuring(
                    Network::recover, "election", each -> !each.hop().isLink());
            matrix.step("recover", Run::recover);
            matrix.produce("recovered");
        }
    },
    ABSENCE_WITH_LEADER_CHANGE {
        @Override
        void apply(Matrix matrix) {
            matrix.changeInterest("leave", Run::leave);
            matrix.produce("away-old-leader");
            matrix.change(Network::changeLeader);
            matrix.produce("away-new-leader");
            matrix.step("return", Run::rejoin);
        }
    };

    abstract void apply(Matrix matrix);
}
