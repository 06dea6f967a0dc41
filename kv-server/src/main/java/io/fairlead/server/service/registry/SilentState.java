package io.fairlead.server.service.registry;

/** Whether callers get an instance that is {@linkplain Instance#isSilent silent}. {@link SilentInstances} decides. */
public enum SilentState {
    /** The instance is not silent, or will not be offered until it returns. */
    NONE,
    /** It is not available, but is offered again if its service has too few live instances. */
    WITHHELD,
    /** It is available, because its service has too few live instances. */
    OFFERED
}
