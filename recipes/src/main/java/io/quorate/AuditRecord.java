package io.quorate;

import io.quorate.internal.Printable;
import java.time.Instant;

/**
 * One action in the {@linkplain Admin#auditLog() audit log}. A string is empty if the record does not have it. Control
 * characters are escaped, and long strings are cut.
 *
 * <p><b>No identity in a record is proven.</b> The writer states both names, and each client that may write to the
 * namespace can forge, change or delete records.
 *
 * @param time when the record was written, by the backend's clock
 * @param statedOperator the name that the operator or the tool gave; empty if application code acted without one
 * @param statedClient the owner name of the client that wrote the record
 * @param action such as {@code evict} or {@code job pause}; {@code unreadable} if the record is damaged or has a newer
 *     format
 * @param target the name or the key of the changed object, and its new state if the action does not imply it
 * @param replaced describes the state before the action; never contains a value of a configuration
 * @param reason why the operator acted
 */
@Incubating
public record AuditRecord(
        Instant time,
        String statedOperator,
        String statedClient,
        String action,
        String target,
        String replaced,
        String reason) {

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
