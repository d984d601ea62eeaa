package io.quorate.samples.shop;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.stereotype.Component;
import org.springframework.util.Assert;

/** The prices of the shop. {@code quorate config publish prices order=12} changes them while it runs. */
@Component
@RefreshScope
@ConfigurationProperties("prices")
class Prices {

    private int order = 10;

    public int getOrder() {
        return order;
    }

    /** The running instances call this method with a new price before it is published. */
    public void setOrder(int order) {
        Assert.isTrue(order > 0, "an order must cost something");
        this.order = order;
    }
}
