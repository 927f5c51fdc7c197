/** Takes the place of single classes of Ratis. Not {@code NullMarked}, because that would count for the other classes of Ratis' package too. */
package org.apache.ratis.server.raftlog.segmented;
