package io.quorate.embedded.internal.zookeeper;

/**
 * The metrics of a ZooKeeper client's connection, for the four-letter commands {@code cons} and {@code stat}.
 *
 * @param reading whether the port reads more requests from it
 * @param queued how many requests wait for their replies
 * @param session 0 if it has none
 */
record ConnectionStatus(
        String address, int port, boolean reading, int queued, long session, int timeoutMillis, Traffic traffic) {

    /** Returns a line in ZooKeeper's format, without the metrics that the port does not measure. */
    String line(boolean brief) {
        String host = address.indexOf(':') < 0 ? address : "[" + address + "]";
        StringBuilder line = new StringBuilder(" /" + host + ":" + port + "[" + (reading ? 1 : 0) + "](queued=" + queued
                + ",recved=" + traffic.received() + ",sent=" + traffic.sent());
        if (!brief && session != 0) {
            line.append(",sid=0x" + Long.toHexString(session) + ",to=" + timeoutMillis);
        }
        if (!brief && traffic.hasLatency()) {
            line.append(",llat=" + traffic.lastMillis() + ",minlat=" + traffic.minMillis() + ",avglat="
                    + Math.round(traffic.averageMillis()) + ",maxlat=" + traffic.maxMillis());
        }
        return line.append(")\n").toString();
    }
}
