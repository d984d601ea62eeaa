package io.quorate.embedded;

import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records each key with which this JVM begins to verify a signature. The JDK's own providers still do the work. */
final class VerificationRecorder extends Provider implements AutoCloseable {

    private static final long serialVersionUID = 1L;

    private final transient List<PublicKey> keys = new CopyOnWriteArrayList<>();

    private VerificationRecorder() {
        super("VerificationRecorder", "1", "Records the keys of verifications");
    }

    static VerificationRecorder install() {
        VerificationRecorder recorder = new VerificationRecorder();
        for (String algorithm : List.of("SHA256withECDSA", "SHA256withRSA", "SHA256withDSA", "Ed25519")) {
            recorder.record(Security.getProviders("Signature." + algorithm)[0].getService("Signature", algorithm));
        }
        Security.insertProviderAt(recorder, 1);
        return recorder;
    }

    private void record(Service real) {
        putService(new Service(this, real.getType(), real.getAlgorithm(), real.getClassName(), null, null) {
            @Override
            public boolean supportsParameter(Object key) {
                if (key instanceof PublicKey publicKey) {
                    keys.add(publicKey);
                }
                return real.supportsParameter(key);
            }

            @Override
            public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
                return real.newInstance(parameter);
            }
        });
    }

    /** Returns the keys since the last call, once for each verification. */
    List<PublicKey> take() {
        List<PublicKey> taken = List.copyOf(keys);
        keys.clear();
        return taken;
    }

    @Override
    public void close() {
        Security.removeProvider(getName());
    }
}
