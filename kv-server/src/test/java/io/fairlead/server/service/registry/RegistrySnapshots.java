package io.fairlead.server.service.registry;

/** Builds registry snapshots for tests in other packages. */
public final class RegistrySnapshots {
    private RegistrySnapshots() {}

    public static RegistrySnapshot of(RegisteredInstance... instances) {
        RegistrySnapshot.Builder builder = new RegistrySnapshot.Builder(RegistrySnapshot.EMPTY);
        for (RegisteredInstance instance : instances) {
            builder.remove(instance.instance().key(), instance.revision());
            builder.add(instance.instance().key(), instance);
        }
        return builder.build();
    }
}
