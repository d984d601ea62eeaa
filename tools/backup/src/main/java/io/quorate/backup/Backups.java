package io.quorate.backup;

import static java.util.Objects.requireNonNull;

import io.quorate.Admin;
import io.quorate.BackendUnavailableException;
import io.quorate.Incubating;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.backup.internal.Transfers;
import io.quorate.spi.Backend;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Takes backups of a client's namespace, restores them, and moves the namespace to another backend. Each method blocks
 * the calling thread, and an interrupt stops it. Safe for use by many threads.
 *
 * <pre>{@code
 * Backups.of(quorate.admin()).backup(Path.of("shop.backup"));
 * }</pre>
 */
@Incubating
public final class Backups {

    private final Admin admin;

    private Backups(Admin admin) {
        this.admin = admin;
    }

    /** Returns the operations for a client. The audit log names its {@linkplain Admin#asOperator operator}. */
    public static Backups of(Admin admin) {
        return new Backups(requireNonNull(admin, "admin"));
    }

    /** Writes a backup with the default options, see {@link #backup(Path, BackupOptions)}. */
    public BackupSummary backup(Path file) throws IOException, InterruptedException {
        return backup(file, BackupOptions.defaults());
    }

    /**
     * Writes the persistent entries of the client's namespace into a file, while other clients work. The entries are
     * those of one revision. Sessions, and the locks and other entries that they own, are not in a backup.
     *
     * <p>The file contains the secrets of configurations, so only its owner may read it. It appears under its name when
     * it is complete and durable. Until then its directory needs room for two such files. A replaced backup stays as
     * {@code FILE.previous}.
     *
     * @throws TransferRefusedException if the source or the file {@linkplain Doubt looks wrong}, or the file exists and
     *     its replacement is not confirmed
     * @throws QuorateException if the backend does not serve
     */
    public BackupSummary backup(Path file, BackupOptions options) throws IOException, InterruptedException {
        return transfers().backup(requireNonNull(file, "file"), requireNonNull(options, "options"));
    }

    /**
     * Reads a whole backup file, and describes it.
     *
     * @throws DamagedBackupException if it is damaged or cut, or a newer release has written it
     */
    public static BackupSummary check(Path file) throws IOException, InterruptedException {
        return Transfers.check(requireNonNull(file, "file"));
    }

    /** Restores a backup with the default options, see {@link #restore(Path, BackupOptions)}. */
    public RestoreResult restore(Path file) throws IOException, InterruptedException {
        return restore(file, BackupOptions.defaults());
    }

    /**
     * Writes a backup of any backend into the client's namespace, which must be empty. Each token and each id is
     * afterwards larger than all that the backup's source has handed out, also after the backup. For that, this
     * machine's clock must be right.
     *
     * <p>The sessions of all clients in the namespace end. New ones are refused until the restore is complete, which is
     * no earlier than the {@linkplain BackupOptions.Builder#longestSessionTimeout longest session timeout}. That wait
     * comes first. Entries that the restore replaces are then {@linkplain RestoreResult#replaced saved}. After an
     * interrupt or a failure up to that point, the namespace is as it was. After a later one or a kill, call this
     * method again or {@linkplain #cancelRestore cancel}, with a client that was
     * {@linkplain Quorate.Builder#openLazily(String) opened lazily}. The restore leaves a small note beside the file.
     *
     * @throws DamagedBackupException if the file is not intact; nothing was written
     * @throws TransferRefusedException if the namespace is not empty, a place {@linkplain Doubt looks wrong}, or a loss
     *     is not confirmed
     * @throws OutcomeUnknownException if the backend fails, and the restore cannot be undone
     * @throws QuorateException if the backend does not serve
     */
    public RestoreResult restore(Path file, BackupOptions options) throws IOException, InterruptedException {
        return transfers().restore(requireNonNull(file, "file"), requireNonNull(options, "options"));
    }

    /**
     * Moves the client's namespace to the same namespace of another backend, which must be empty. Tokens and ids
     * continue there above all earlier ones, and no acknowledged write is lost.
     *
     * <p>The sessions of all clients end, and the target opens when their leases have ended. The source keeps its
     * entries, but refuses clients with {@link BackendUnavailableException.Reason#MOVED} and the new place. If the move
     * fails or is interrupted, the source serves again. If it is killed, call it again or
     * {@linkplain #cancelMove(Backend) cancel} it, with a client that was
     * {@linkplain Quorate.Builder#openLazily(String) opened lazily}.
     *
     * @param uri the target; the clients of the source learn it without its user and its parameters. A {@code member:}
     *     URI is refused
     * @throws IOException if the directory for temporary files has no room for two backups
     * @throws TransferRefusedException if the target is not empty, a place {@linkplain Doubt looks wrong}, or a loss is
     *     not confirmed
     * @throws OutcomeUnknownException if a backend fails, and the move cannot be undone
     * @throws QuorateException if a backend does not serve
     */
    public RestoreResult move(String uri, BackupOptions options) throws IOException, InterruptedException {
        return transfers().move(requireNonNull(uri, "uri"), requireNonNull(options, "options"));
    }

    /**
     * Moves the client's namespace as {@link #move(String, BackupOptions)} does, to a backend that stays the caller's
     * to close.
     *
     * @param location describes the target to the clients of the source; must contain no secret
     */
    public RestoreResult move(Backend target, String location, BackupOptions options)
            throws IOException, InterruptedException {
        return transfers()
                .move(
                        requireNonNull(target, "target"),
                        requireNonNull(location, "location"),
                        requireNonNull(options, "options"));
    }

    /**
     * Lets clients use the namespace again after a move was killed. The target of that move stays closed.
     *
     * @return false if no move had begun
     * @throws TransferRefusedException if the move has come so far that its target may serve clients, or the namespace
     *     is unused
     */
    public boolean cancelMove() throws InterruptedException {
        return transfers().cancelMove();
    }

    /**
     * Cancels a move as {@link #cancelMove()} does, and then gives its target the former state. No client may be
     * configured for the target, because both then serve.
     *
     * @param target stays the caller's to close
     * @throws TransferRefusedException also if the deletion of the target's entries has begun; the source then serves
     */
    public boolean cancelMove(Backend target) throws InterruptedException {
        return transfers().cancelMove(requireNonNull(target, "target"));
    }

    /**
     * Gives the namespace the state that it had before an unfinished restore or move into it, and stops one that runs.
     *
     * @return false if none had begun
     * @throws TransferRefusedException if the namespace is unused, or the deletion of its former entries has begun. The
     *     message then names their backup
     */
    public boolean cancelRestore() throws InterruptedException {
        return transfers().cancelRestore();
    }

    private Transfers transfers() {
        admin.context().ensureNotClosing();
        return new Transfers(admin.context(), admin.backend());
    }
}
