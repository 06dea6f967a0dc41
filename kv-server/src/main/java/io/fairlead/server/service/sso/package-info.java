/**
 * Single sign-on with an OpenID Connect provider. Only the threads of {@code SingleSignOn} and {@code UserRefresher} wait
 * for the provider. Other requests, and the state machine, use what they have stored.
 */
@NullMarked
package io.fairlead.server.service.sso;

import org.jspecify.annotations.NullMarked;
