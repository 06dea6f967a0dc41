package io.fairlead.server.tls;

import io.fairlead.chaos.input.Decoder;
import io.fairlead.server.StartException;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;

/** The fuzz target for PEM files. */
public final class TlsInput {
    private TlsInput() {}

    /** Returns the fuzz target for PEM private keys. */
    public static List<Decoder> decoders() throws NoSuchAlgorithmException {
        byte[] key = KeyPairGenerator.getInstance("EC")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        return List.of(Decoder.withTextSamples(
                "TLS: keys",
                StartException.class,
                Decoder.decodeViaTempFile(file -> PemFile.read(new OptionFile("key-file", file.toString()))
                        .key()),
                "a key\n-----BEGIN PRIVATE KEY-----\n"
                        + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key)
                        + "\n-----END PRIVATE KEY-----\n"));
    }
}
