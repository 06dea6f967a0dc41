package io.fairlead.kv.lease;

/** Presents an implementation of the deprecated interface as its replacement. */
@SuppressWarnings("deprecation")
record LeaseBrakeAdapter(LeaseBrake brake) implements LeaseExpiryPolicy {
    @Override
    public boolean suspendsExpiry(long lease) {
        return brake.holds(lease);
    }

    @Override
    public void onTick(LeaseTimers timers) {
        brake.onTick(timers);
    }

    @Override
    public void onLeadershipLost() {
        brake.onLeadershipLost();
    }

    @Override
    public long remainingMillis(long lease) {
        return brake.leftMillis(lease);
    }
}
