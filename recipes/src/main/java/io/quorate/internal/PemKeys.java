package io.quorate.internal;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads unencrypted private keys in PEM: PKCS#8, PKCS#1 and SEC 1.
 *
 * <p>The JDK reads only PKCS#8, which wraps a PKCS#1 or SEC 1 key and adds the identifier of its algorithm (RFC 5208,
 * section 5). The public key has the same identifier, so this class copies it from there.
 */
public final class PemKeys {

    private static final Pattern KEY =
            Pattern.compile("-----BEGIN (|RSA |EC )PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END \\1PRIVATE KEY-----");
    private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA");

    private static final Map<String, String> SIGNATURES = Map.of(
            "EC", "SHA256withECDSA", "RSA", "SHA256withRSA", "EdDSA", "EdDSA", "Ed25519", "EdDSA", "Ed448", "EdDSA");

    // The tags of DER, and its mark of a length that takes further bytes.
    private static final int INTEGER = 0x02;
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;
    private static final int LONG_LENGTH = 0x80;

    private PemKeys() {}

    /**
     * Returns the first private key in a file. It does not check that the two keys are a pair.
     *
     * @param certified the public key of the certificate
     * @throws InvalidKeySpecException whose message continues the name of the file, and contains no part of the key
     */
    public static PrivateKey parse(byte[] file, PublicKey certified) throws InvalidKeySpecException {
        Matcher block = KEY.matcher(PlainText.of(file));
        if (!block.find()) {
            throw new InvalidKeySpecException("contains no unencrypted private key in PEM; convert it with:"
                    + " openssl pkcs8 -topk8 -nocrypt -in OLD.key -out NEW.key, and chmod 600 NEW.key");
        }
        byte[] key = decode(block.group(2));
        byte[] pkcs8 = block.group(1).isEmpty()
                ? key
                : element(SEQUENCE, element(INTEGER, new byte[1]), algorithmOf(certified), element(OCTET_STRING, key));
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (GeneralSecurityException e) {
                // The key belongs to another algorithm.
            }
        }
        throw new InvalidKeySpecException("contains no complete private key of " + ALGORITHMS + " for the certificate");
    }

    /** Returns whether the owner of the certified key has the private one. */
    public static boolean isPair(PrivateKey key, PublicKey certified, SecureRandom random) {
        String algorithm = SIGNATURES.get(key.getAlgorithm());
        if (algorithm == null || !algorithm.equals(SIGNATURES.get(certified.getAlgorithm()))) {
            return false;
        }
        try {
            Signature signature = Signature.getInstance(algorithm);
            signature.initSign(key, random);
            signature.update(certified.getEncoded());
            byte[] signed = signature.sign();
            signature.initVerify(certified);
            signature.update(certified.getEncoded());
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            // The signature does not have the format for this key.
            return false;
        }
    }

    private static byte[] decode(String base64) throws InvalidKeySpecException {
        try {
            return Base64.getMimeDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            // The message of the cause might contain a part of the key.
            throw new InvalidKeySpecException("is not valid PEM: the text between BEGIN and END is not Base64, and may"
                    + " have been cut. Copy the file again");
        }
    }

    /**
     * Returns the algorithm identifier, the first element of a SubjectPublicKeyInfo. Its length fits into one byte for
     * RSA and named curves. Each 2 below is a tag and the first length byte.
     */
    private static byte[] algorithmOf(PublicKey key) {
        byte[] info = key.getEncoded();
        int start = 2 + Math.max(0, Byte.toUnsignedInt(info[1]) - LONG_LENGTH);
        return Arrays.copyOfRange(info, start, start + 2 + Byte.toUnsignedInt(info[start + 1]));
    }

    private static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        int lengthBytes = Math.max(1, (BigInteger.valueOf(length).bitLength() + Byte.SIZE - 1) / Byte.SIZE);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length >= LONG_LENGTH) {
            out.write(LONG_LENGTH + lengthBytes);
        }
        for (int i = lengthBytes - 1; i >= 0; i--) {
            out.write(length >>> (i * Byte.SIZE));
        }
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
