package io.quorate.embedded.internal.transport.security;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The secret of at least 256 bits that all members of a cluster share. Immutable. Never printed. */
public final class ClusterKey {

    public static final int PROOF_BYTES = 32;

    private static final String ALGORITHM = "HmacSHA256";

    private final SecretKeySpec key;

    /** Creates a key. The configuration checks its length. */
    public ClusterKey(byte[] secret) {
        this.key = new SecretKeySpec(secret, ALGORITHM);
    }

    /** Returns a proof that only an owner of the key can compute for these bytes. */
    public byte[] prove(byte[]... what) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            for (byte[] part : what) {
                mac.update(
                        ByteBuffer.allocate(Integer.BYTES).putInt(part.length).array());
                mac.update(part);
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(
                    "this Java runtime lacks " + ALGORITHM + ", which every runtime must have", e);
        }
    }

    @Override
    public String toString() {
        return "ClusterKey[secret]";
    }
}
