package io.stanchion.systemtests.matrix;

/** The part of a path that leads from the producer's server to the receiver's. The names say what the neighbour is to the main server. */
enum Hop {
    SAME_NODE(Site.MAIN, Site.MAIN),
    OTHER_NODE(Site.MAIN, Site.MAIN),
    /** Clients name the domain of their own server. Over a link, they always name the domain of the other side. */
    OWN_DOMAIN(Site.MAIN, Site.MAIN),
    FROM_SPOKE(Site.NEIGHBOUR, Site.MAIN),
    TO_SPOKE(Site.MAIN, Site.NEIGHBOUR),
    FROM_HUB(Site.NEIGHBOUR, Site.MAIN),
    TO_HUB(Site.MAIN, Site.NEIGHBOUR),
    FROM_GATEWAY(Site.NEIGHBOUR, Site.MAIN),
    TO_GATEWAY(Site.MAIN, Site.NEIGHBOUR),
    FROM_ROUTE(Site.NEIGHBOUR, Site.MAIN),
    TO_ROUTE(Site.MAIN, Site.NEIGHBOUR);

    /** The name of a site is also that of its cluster and of its domain. */
    enum Site {
        MAIN,
        NEIGHBOUR;

        Site other() {
            return this == MAIN ? NEIGHBOUR : MAIN;
        }
    }

    final Site from;
    final Site to;

    Hop(Site from, Site to) {
        this.from = from;
        this.to = to;
    }

    boolean isLink() {
        return from != to;
    }

    boolean isGateway() {
        return this == FROM_GATEWAY || this == TO_GATEWAY;
    }

    boolean isRoute() {
        return this == FROM_ROUTE || this == TO_ROUTE;
    }

    boolean carriesAllAccounts() {
        return isGateway() || isRoute();
    }

    boolean isLeaf() {
        return isLink() && !carriesAllAccounts();
    }

    boolean hasSpoke(Site site) {
        return isLeaf() && site == (this == FROM_HUB || this == TO_HUB ? Site.MAIN : Site.NEIGHBOUR);
    }
}
