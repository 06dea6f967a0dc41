// The sign-in form, and the button that signs out.
import { html, useEffect, useState } from 'htm/preact';
import { signIn, signOut } from './api.js';
import { Dialog, Failure, Field, suspendDialogs } from './parts.js';
import { SingleSignOn } from './sso.js';
import { t } from './text.js';

const END_REASONS = {
  signed_out: () => t('You have signed out.'),
  signed_out_locally: () => t('You have signed out in this browser. The cluster could not record that, so it keeps the session until it expires.'),
  expired: () => t('Your session has ended because it expired.'),
  password_changed: () => t('Your session has ended because your password was changed.'),
  user_deleted: () => t('Your session has ended because your user was deleted.'),
  token_revoked: () => t('Your session has ended because your API token was revoked.'),
  removed_at_provider: () => t('Your session has ended because the identity provider no longer grants you access.'),
  ended_by_administrator: () => t('Your session has ended because an administrator signed you out.'),
  too_many_sessions: () => t('Your session has ended because your user has too many newer sessions.'),
  authentication_disabled: () => t('Your session has ended because authentication was disabled.'),
  unknown: () => t('Your session has ended: it expired, or your password or token was changed or revoked. Sign in again.'),
};

/** `onSkip` is set if callers without credentials have a role. */
export function SignIn({ reason, keepsPage, onDone, onSkip }) {
  const [problem, setProblem] = useState();
  useEffect(suspendDialogs, []);
  const submit = async (event) => {
    event.preventDefault();
    const { name, password } = Object.fromEntries(new FormData(event.target));
    try {
      await signIn(name, password);
      await onDone();
    } catch (failure) {
      setProblem(failure);
    }
  };
  return html`<main class="sign-in"><form onSubmit=${submit}>
    <img src="./icon.svg" alt="" width="40" height="40" />
    <h1>Fairlead</h1>
    ${END_REASONS[reason] && html`<p class="notice some" role="status">${END_REASONS[reason]()}</p>`}
    <${SingleSignOn} keepsPage=${keepsPage} />
    <${Field} label=${t('Name')} name="name" autocomplete="username" autofocus />
    <${Field} label=${t('Password')} name="password" type="password" autocomplete="current-password"
      hint=${t('You can enter an API token as the password, and leave the name empty.')} />
    <${Failure} problem=${problem} />
    <button class="primary">${t('Sign in')}</button>
    ${onSkip && html`<button type="button" onClick=${onSkip}>${t('Continue without signing in')}</button>`}
  </form></main>`;
}

export function SignOut() {
  const [hasFailed, setFailed] = useState(false);
  return html`<button class="quiet" onClick=${() => signOut().catch(() => setFailed(true))}>${t('Sign out')}</button>
    ${hasFailed && html`<${Dialog} title=${t('You are still signed in')} action=${t('Sign out')} onDone=${signOut} onClose=${() => setFailed(false)}>
      <p>${t('The member did not respond. Try again, or delete the cookies of this site.')}</p><//>`}`;
}
