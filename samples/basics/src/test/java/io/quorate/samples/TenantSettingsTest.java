package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.samples.config.TenantSettings;
import io.quorate.support.Gate;
import org.junit.jupiter.api.Test;

@Gate
final class TenantSettingsTest {

    @Test
    void badValueOfANewTenantIsRefusedAndOneUpdateRemovesATenant() throws Exception {
        assertThat(Output.of(() -> TenantSettings.main(new String[0])))
                .containsExactly(
                        "[Acme Labs: 10 users, Acme: 50 users]",
                        "refused: [shop-1: tenants/initech/maxUsers: the value is not an int]",
                        "[Acme Labs: 10 users]");
    }
}
