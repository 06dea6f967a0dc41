package io.fairlead.chaos.registry;

/** The shared objects that a simulated client needs to send requests and check their effects. */
record Clients(Run run, HttpCalls calls, Fleet fleet, Stability stability) {}
