package io.fairlead.server.bootstrap.entry;

/** The IDs under which a member runs. */
public record Ids(long clusterId, long memberId) {}
