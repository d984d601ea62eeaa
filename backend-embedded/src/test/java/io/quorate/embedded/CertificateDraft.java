package io.quorate.embedded;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import javax.security.auth.x500.X500Principal;

/**
 * Encodes a certificate as in RFC 5280, section 4.1. Unlike the usual tools, it takes any key and can forge a
 * signature.
 *
 * @param name the common name, which is also the host name
 * @param issuer the common name of the issuer
 */
record CertificateDraft(String name, PublicKey key, String issuer, boolean isAuthority, boolean hasExpired) {

    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int DNS_NAME = 0x82;
    private static final int EXTENSIONS = 0xA3;

    private static final byte[] VERSION_3_AND_SERIAL_NUMBER = hex("a003020102020101");
    private static final byte[] ALTERNATIVE_NAMES = hex("0603551d11");
    private static final byte[] AUTHORITY_EXTENSION = hex("300f0603551d130101ff040530030101ff");

    /** Two small numbers, which DSA and ECDSA cannot refuse without a computation. */
    private static final byte[] FORGED_SIGNATURE = hex("3006020103020103");

    /** The identifier of a signature algorithm for each type of key. */
    private static final Map<String, byte[]> ALGORITHMS = Map.of(
            "EC", hex("300a06082a8648ce3d040302"),
            "RSA", hex("300d06092a864886f70d01010b0500"),
            "DSA", hex("300b0609608648016503040302"),
            "EdDSA", hex("300506032b6570"));

    static CertificateDraft authority(String name, PublicKey key, String issuer) {
        return new CertificateDraft(name, key, issuer, true, false);
    }

    static CertificateDraft leaf(String name, PublicKey key, String issuer) {
        return new CertificateDraft(name, key, issuer, false, false);
    }

    CertificateDraft expired() {
        return new CertificateDraft(name, key, issuer, isAuthority, true);
    }

    /** Signs the certificate with an elliptic curve key. */
    X509Certificate signedBy(PrivateKey issuerKey) throws GeneralSecurityException {
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(issuerKey);
        signature.update(content("EC"));
        return certificate("EC", signature.sign());
    }

    /** Returns a certificate that falsely claims a signature by a key. */
    X509Certificate forgedFor(PublicKey issuerKey) throws GeneralSecurityException {
        return certificate(issuerKey.getAlgorithm(), FORGED_SIGNATURE);
    }

    private X509Certificate certificate(String keyType, byte[] signature) throws GeneralSecurityException {
        byte[] encoded =
                der(SEQUENCE, content(keyType), algorithm(keyType), der(BIT_STRING, new byte[] {0}, signature));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
    }

    private byte[] content(String keyType) {
        byte[] hostName = der(SEQUENCE, ALTERNATIVE_NAMES, der(OCTET_STRING, der(SEQUENCE, text(DNS_NAME, name))));
        return der(
                SEQUENCE,
                VERSION_3_AND_SERIAL_NUMBER,
                algorithm(keyType),
                new X500Principal("CN=" + issuer).getEncoded(),
                der(SEQUENCE, startOfYear(2000), startOfYear(hasExpired ? 2001 : 2200)),
                new X500Principal("CN=" + name).getEncoded(),
                key.getEncoded(),
                der(EXTENSIONS, der(SEQUENCE, hostName, isAuthority ? AUTHORITY_EXTENSION : new byte[0])));
    }

    private static byte[] algorithm(String keyType) {
        return ALGORITHMS.getOrDefault(keyType, new byte[0]);
    }

    private static byte[] startOfYear(int year) {
        return text(GENERALIZED_TIME, year + "0101000000Z");
    }

    private static byte[] text(int tag, String text) {
        return der(tag, text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Encodes an element of less than 64 KiB. */
    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        output.write(tag);
        if (length > 0xFF) {
            output.write(0x82);
            output.write(length >> 8);
        } else if (length > 0x7F) {
            output.write(0x81);
        }
        output.write(length);
        Arrays.stream(parts).forEach(output::writeBytes);
        return output.toByteArray();
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}
