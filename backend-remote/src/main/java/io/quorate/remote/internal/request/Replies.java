package io.quorate.remote.internal.request;

import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import io.quorate.QuorateException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.OpResult;

/** Interprets the results of ZooKeeper's multi requests, and turns its error codes into Quorate's exceptions. */
public final class Replies {

    /** {@link Code#get} returns null for an unknown number in some versions, and throws in others. */
    private static final Map<Integer, Code> CODES =
            Stream.of(Code.values()).collect(Collectors.toUnmodifiableMap(Code::intValue, code -> code));

    private Replies() {}

    /** Returns the code of one result. */
    public static Code code(OpResult result) {
        return result instanceof OpResult.ErrorResult error ? code(error.getErr()) : Code.OK;
    }

    /** Returns the code with a number, or {@link Code#SYSTEMERROR} if the server is newer and the client lacks it. */
    static Code code(int number) {
        return CODES.getOrDefault(number, Code.SYSTEMERROR);
    }

    public static boolean isNoNode(OpResult result) {
        return code(result) == Code.NONODE;
    }

    /** Returns whether the server has refused a read because of the size of its reply, as an embedded quorum does. */
    public static boolean isTooLarge(Code code) {
        return code == Code.MARSHALLINGERROR;
    }

    /** Returns the names of the children that a result lists; none if it is a failure. */
    public static List<String> children(OpResult result) {
        return result instanceof OpResult.GetChildrenResult listed ? listed.getChildren() : List.of();
    }

    /**
     * Returns the index of the operation that made a commit fail, or -1 if none did. ZooKeeper marks the operations
     * before it as successful and those after it as not tried.
     */
    public static int firstFailure(List<OpResult> results) {
        for (int i = 0; i < results.size(); i++) {
            Code code = code(results.get(i));
            if (code != Code.OK && code != Code.RUNTIMEINCONSISTENCY) {
                return i;
            }
        }
        return -1;
    }

    /** Returns the outcome of a request as a whole: its first failure, or the given code if there are no results. */
    public static Code outcome(Code code, List<OpResult> results) {
        int failure = firstFailure(results);
        return results.isEmpty() ? code : failure < 0 ? Code.OK : code(results.get(failure));
    }

    /** Returns the exception for a code that has no special meaning for the operation. Nothing was changed. */
    public static QuorateException failure(Code code, String what) {
        if (code == RequestLimit.TOO_LARGE) {
            return new BackendUnavailableException(
                    BackendUnavailableException.Reason.OVERLOADED,
                    what + " needs a request at which the servers close the connection;"
                            + " set maxRequestBytes below their jute.maxbuffer",
                    null);
        }
        return switch (code) {
            case NOAUTH, AUTHFAILED, INVALIDACL, SESSIONCLOSEDREQUIRESASLAUTH ->
                new AccessDeniedException(
                        what + " was refused: ZooKeeper answers " + code
                                + "; check the authentication and the access control lists",
                        null);
            case QUOTAEXCEEDED ->
                new BackendUnavailableException(
                        BackendUnavailableException.Reason.STORAGE_FULL,
                        what + " was refused: it exceeds a quota; raise the quota or free space",
                        null);
            default ->
                new BackendUnavailableException(
                        what + " was refused: ZooKeeper answers " + code + "; retry later", null);
        };
    }
}
