package io.quorate.embedded;

import io.quorate.Incubating;
import java.util.List;
import java.util.Map;

/**
 * The JMX attributes of a member. The values are recent; reading them never blocks, and changes nothing.
 *
 * @see EnsembleMember#register
 */
@Incubating
public interface EnsembleMemberMXBean {

    /** Returns the name of the cluster. */
    String getCluster();

    /** Returns the id of the member. */
    int getId();

    /** Returns the name of the member's {@link MemberStatus.Condition}. */
    String getCondition();

    /**
     * Returns the member's role: {@code LEADER}, {@code FOLLOWER}, {@code OBSERVER}, {@code LOOKING} for a leader, or
     * {@code UNREACHABLE} if it does not run.
     */
    String getRole();

    /** Returns the value of {@link EnsembleMember#isReady}. */
    boolean isReady();

    /** Returns how many more voters may fail before the quorum is lost; 0 without a quorum. */
    int getFailuresTolerated();

    /** Returns the epoch in which the member takes part, 0 if none. */
    long getEpoch();

    /** Returns the id of the member that leads as far as this one knows, 0 if none. */
    int getLeader();

    /** Returns the last index of the member's log. */
    long getLogEnd();

    /** Returns the last index that the member knows to be committed. */
    long getCommitIndex();

    /** Returns the last index that the member has applied. */
    long getApplied();

    /** Returns how many sessions are connected to the member. */
    int getSessions();

    /** Returns the number of entries of the ensemble, see {@link StateStatus}. */
    long getStateEntries();

    /** Returns how many bytes of heap the entries take. */
    long getStateBytes();

    /** Returns how many bytes of heap the entries may take; writes that need more are refused. */
    long getStateLimitBytes();

    /** Returns the ids of the members to which this member is connected. */
    List<Integer> getConnected();

    /**
     * Returns, at the leader, how many records each connected member has not acknowledged yet, by its id; empty
     * elsewhere.
     */
    Map<Integer, Long> getBehind();

    /** Returns how many bytes wait to be sent to other members. */
    long getPendingBytes();

    /**
     * Returns how many connections to the members port were closed because they had not proved in time to be a
     * member's.
     */
    long getRefusedConnections();

    /** Returns how often the member's disk has made records durable. */
    long getDiskForces();

    /** Returns how many forces of the disk were slow, see {@link MemberStatus.Disk}. */
    long getDiskSlowForces();

    /** Returns the duration of the last force, in milliseconds. */
    double getDiskLastMillis();

    /** Returns the duration of the longest force, in milliseconds. */
    double getDiskLongestMillis();

    /** Returns the problems of the running member that need an operator, or an empty text. */
    String getAlert();

    /** Returns why the member has failed, or an empty text. */
    String getFailure();

    /**
     * Returns the age of the member's newest {@linkplain BackupSchedule scheduled backup} in seconds; -1 if it has
     * none.
     */
    long getBackupAgeSeconds();
}
