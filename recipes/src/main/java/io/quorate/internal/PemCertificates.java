package io.quorate.internal;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the certificates of a PEM file, which may also contain a private key. */
public final class PemCertificates {

    /**
     * A key or its parameters, which the JDK would parse as a certificate. A key without its last line also matches, so
     * that no message of the JDK quotes it.
     */
    private static final Pattern KEY = Pattern.compile(
            "(?s)-----BEGIN ([A-Z ]*(?:PRIVATE KEY|PARAMETERS))-----.*?(?:-----END \\1-----|(?=-----BEGIN )|\\z)");

    private PemCertificates() {}

    /**
     * Returns the certificates in the order of the file. The list is empty if the file has only a key.
     *
     * @throws CertificateException if a certificate is invalid or incomplete
     */
    public static List<X509Certificate> parse(byte[] file) throws CertificateException {
        String text = PlainText.of(file);
        // The JDK also reads DER, which is binary.
        byte[] input = text.contains("-----BEGIN ") ? blocks(text).getBytes(StandardCharsets.UTF_8) : file;
        try {
            return CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(input))
                    .stream()
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new CertificateException("the text between BEGIN and END is not Base64", e);
        }
    }

    /**
     * Returns the blocks that are no keys, without the text around them. The JDK would take a commented line for the
     * beginning of a block, and would ignore a last block that is cut off.
     */
    private static String blocks(String text) throws CertificateException {
        StringBuilder blocks = new StringBuilder();
        boolean isInBlock = false;
        for (String raw : KEY.matcher(text).replaceAll("\n").lines().toList()) {
            // Files that were joined have a byte order mark in the middle.
            String line = PlainText.withoutMark(raw.strip());
            isInBlock |= line.startsWith("-----BEGIN ");
            if (isInBlock && !line.isEmpty()) {
                blocks.append(line).append('\n');
                isInBlock = !(line.contains("-----END ") && line.endsWith("-----"));
            }
        }
        if (isInBlock) {
            throw new CertificateException("the last certificate has no complete END line");
        }
        return blocks.toString();
    }
}
