package io.fairlead.chaos.registry;

/** The shared objects that a simulated client needs to send requests and check their effects. */
record ClientContext(RunContext run, HttpCalls calls, InstanceTracker instanceTracker, StabilityTracker stability) {}
