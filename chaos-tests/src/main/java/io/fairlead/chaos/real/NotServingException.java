package io.fairlead.chaos.real;

/** Thrown when a member does not recover after all faults are healed. The message names the member. */
final class NotServingException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NotServingException(String message) {
        super(message);
    }
}
