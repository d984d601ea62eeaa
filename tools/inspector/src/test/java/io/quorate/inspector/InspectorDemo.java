package io.quorate.inspector;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;

/** Shows the inspector of a small busy shop, until you press Enter. */
final class InspectorDemo {

    private InspectorDemo() {}

    /**
     * Starts a quorum, its clients and the inspector.
     *
     * @param args none
     */
    public static void main(String[] args) throws Exception {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(3).start();
                BusyShop shop = new BusyShop(ensemble.backend());
                Quorate quorate = Quorate.open(ensemble.backend())) {
            shop.failDeliveries();
            try (Inspector inspector = Inspector.start(
                    quorate,
                    InspectorOptions.builder().actions(true).configValues(true).build())) {
                System.out.println(inspector.operatorUri());
                System.in.read();
            }
        }
    }
}
