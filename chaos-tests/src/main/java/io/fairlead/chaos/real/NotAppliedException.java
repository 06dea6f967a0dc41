package io.fairlead.chaos.real;

/** A call has failed, and certainly has no effect. */
public final class NotAppliedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public NotAppliedException(String message) {
        super(message);
    }
}
