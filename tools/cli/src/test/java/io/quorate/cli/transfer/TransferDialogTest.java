package io.quorate.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class TransferDialogTest {

    @Test
    void printedCommandIsQuotedAndHasNoPassword() {
        assertThat(TransferDialog.line(List.of("postgresql://db/shop?passwordFile=/run/db")))
                .contains("=/run/db");
        assertThat(TransferDialog.line(List.of("my file", "--to=postgresql://app:s@cret@db/shop?password=secret&a=b")))
                .isEqualTo("quorate 'my file' '--to=postgresql://app:PASSWORD@db/shop?password=PASSWORD&a=b'");
    }
}
