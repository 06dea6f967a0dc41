// People sign in to the console and kvctl through a real provider. SingleSignOnTest starts the members.
const assert = require('node:assert/strict');
const { execFile } = require('node:child_process');
const { once } = require('node:events');
const { readFileSync } = require('node:fs');
const { TestProvider, newKey } = require('./provider.js');
const { User, run } = require('./user.js');

const [issuer, certificate, key, secret, base, otherMember, rootToken, java, pictures] = process.argv.slice(2);
const DOCUMENT = '/config/v1/documents/app.yml?namespace=orders';
const provider = new TestProvider(issuer, { cert: readFileSync(certificate), key: readFileSync(key) },
  { client_id: 'fairlead', client_secret: secret, redirect_uris: [`${base}/ui/`] });
// The provider's notices would look like steps.
console.info = () => {};
let user;
let personalToken;

const call = (token, method, path, body) => fetch(otherMember + path,
  { method, body: JSON.stringify(body), headers: { 'content-type': 'application/json', authorization: `Bearer ${token}` } });
const readStatus = async () => (await call(personalToken, 'GET', DOCUMENT)).status;

/** Returns the process, whose `output` is a promise of its exit code and all that it has printed. */
function kvctl(command) {
  let child;
  const output = new Promise((resolve) => {
    child = execFile(java, ['-XX:TieredStopAtLevel=1', 'io.fairlead.cli.kvctl.Kvctl', `--endpoints=${base}`, ...command.split(' ')],
      (error, out, err) => resolve(`${error?.code ?? 0} ${out}${err}`));
  });
  return Object.assign(child, { output });
}

async function openSignedOut(suffix = '') {
  await user.page.goto('about:blank');
  await user.page.context().clearCookies();
  await user.page.goto(`${base}/ui/${suffix}`);
}

async function signIn(subject, expected, suffix) {
  provider.current = subject;
  await openSignedOut(suffix);
  await user.button('Use single sign-on').click();
  await user.sees(expected);
}

async function loginDevice(subject) {
  provider.current = subject;
  await openSignedOut();
  const login = kvctl('login');
  const url = await new Promise((resolve, reject) => {
    login.stderr.on('data', (text) => /https:\S+/.test(text) && resolve(/https:\S+/.exec(text)[0]));
    login.output.then((text) => reject(new Error(text)));
  });
  if (subject) {
    await once(provider, 'pending');
  }
  await user.page.goto(url);
  await user.button('Continue').click();
  return login.output;
}

const steps = {
  async mapGroups() {
    await user.button('Use single sign-on').click();
    await user.sees('the identity provider is unavailable');
    await user.signIn('root', 'root');
    await user.go('Access');
    await user.button('Map group').click();
    await user.confirm('Map group', { Group: '/team orders', Role: 'orders' });
    await user.row('/team orders').waitFor();
    await user.look('sso-groups');
    assert.match(await kvctl(`--token=${rootToken} sso map staff staff`).output, /^0 /);
    await provider.rotateKey();
    await provider.start();
  },

  async signInToConsole() {
    provider.people.a = { preferred_username: 'alice', groups: ['/team orders', 'staff'] };
    // Another member receives the provider's response, as behind a load balancer.
    await user.page.route('**/oidc/finish', async (route) => route.fulfill({ response: await route.fetch({ url: `${otherMember}/auth/v1/oidc/finish` }) }), { times: 1 });
    await signIn('a', 'Signed in as oidc:alice', '#/history?namespace=orders');
    assert.equal(user.page.url(), `${base}/ui/#/history?namespace=orders`);
  },

  async keepNamesApart() {
    provider.people.b = { preferred_username: 'root', groups: ['staff', 'root'] };
    await signIn('b', 'Signed in as oidc:root');
    provider.people.c = { preferred_username: 'alice', groups: ['staff'] };
    await signIn('c', 'Signed in as oidc:alice~');
    provider.people.d = { preferred_username: 'dave', groups: ['visitors'] };
    await signIn('d', 'dave has no role');
    await user.look('sso-refused');
    assert.match(await kvctl(`--token=${rootToken} sso users`).output, /oidc:root, root staff, staff,/);
    assert.match(await kvctl(`--token=${rootToken} namespace access orders`).output, /oidc:alice, sso, active, write document:orders\S+, orders, \/team orders/);
  },

  async refuseInvalidTokens() {
    const now = Math.floor(Date.now() / 1000);
    for (const [fault, message] of [
      [{ claims: { iss: `${issuer}/other` } }, /invalid.*issuer/], [{ claims: { aud: 'other' } }, /invalid.*audience/],
      [{ claims: { aud: ['fairlead', 'other'], azp: 'fairlead' } }, /untrusted audiences/], [{ claims: { azp: 'other' } }, /invalid.*party/],
      [{ claims: { exp: now - 600 } }, /invalid.*Expired/], [{ claims: { nbf: now + 600 } }, /invalid.*before/],
      [{ claims: { nonce: 'other' } }, /invalid.*nonce/], [{ claims: { sub: 'b' } }, /another subject/],
      [{ alg: 'none' }, /algorithm none/], [{ alg: 'HS256' }, /algorithm HS256/], [{ key: newKey() }, /invalid.*signature/]]) {
      provider.fault = fault;
      await signIn('a', message);
    }
    provider.fault = null;
  },

  async refuseInvalidResponses() {
    await signIn(null, 'access_denied');
    await openSignedOut('?code=a&state=b');
    await user.sees('not started in this tab');
    for (const [name, message] of [['state', 'not started in this browser tab'], ['iss', 'does not name the issuer']]) {
      await user.page.route('**/oidc/finish', (route) => route.continue({ postData: route.request().postData().replace(`${name}=`, `${name}=x`) }), { times: 1 });
      await signIn('a', message);
    }
  },

  async signInWithKvctl() {
    assert.match(await loginDevice(null), /^1 .*access_denied/s);
    await provider.rotateKey();
    assert.match(await loginDevice('a'), /^0 Signed in as oidc:alice /);
    const created = await kvctl('token create laptop').output;
    assert.match(created, /flt_/);
    [personalToken] = /flt_\w+/.exec(created);
    assert.equal((await call(personalToken, 'PUT', DOCUMENT, { a: 1 })).status, 200);
    assert.match(await (await call(rootToken, 'GET', DOCUMENT.replace('?', '/history?'))).text(), /"oidc:alice"/);
    provider.people.a.preferred_username = 'renamed';
    await signIn('a', /Signed in as oidc:alice$/);
  },

  async hangProvider() {
    provider.isHanging = true;
    const waiting = Array.from({ length: 8 }, () => call(rootToken, 'POST', '/auth/v1/oidc/device'));
    assert.equal(await readStatus(), 200);
    assert.equal((await call(rootToken, 'POST', '/auth/v1/session', { name: 'root', password: 'root' })).status, 200);
    assert.match(await (await Promise.all(waiting))[0].text(), /no response within/);
  },

  /** The test stops the leader during this step. */
  async stopProvider() {
    provider.stop();
    provider.isHanging = false;
    assert.match(await kvctl('login').output, /^1 .*identity provider is unavailable/s);
    assert.match(await kvctl('whoami').output, /oidc:alice\nRoles: orders staff/);
  },

  async removeGroup() {
    provider.people.a.groups = ['staff'];
    await provider.start();
    while (await readStatus() !== 403) {
      await once(provider, 'refreshed');
    }
    await call(rootToken, 'POST', '/auth/v1/groups', { group: 'staff', role: 'orders' });
    assert.equal(await readStatus(), 200);
  },

  async disablePerson() {
    const { a } = provider.people;
    delete provider.people.a;
    await user.sees('the identity provider no longer');
    assert.equal(await readStatus(), 401);
    provider.people.a = a;
    await user.page.evaluate(() => { window.isSamePage = true; });
    const closed = user.page.context().waitForEvent('page').then((tab) => tab.isClosed() || tab.waitForEvent('close'));
    await user.button('Use single sign-on').click();
    await user.sees('Signed in as oidc:alice');
    await closed;
    assert.ok(await user.page.evaluate(() => window.isSamePage));
  },

  async readBackup() {
    const lines = (await (await call(rootToken, 'POST', '/v3/maintenance/snapshot', {})).text()).trim().split('\n');
    const backup = Buffer.concat(lines.map((line) => Buffer.from(JSON.parse(line).result.blob ?? '', 'base64')));
    assert.ok(backup.includes('oidc:alice') && backup.includes('/team orders'));
    assert.ok(![secret, ...provider.refreshTokens].some((text) => backup.includes(text)));
  },
};

run(async (browser) => {
  user = await User.open(browser, `${base}/ui/`, pictures);
  for (const [name, step] of Object.entries(steps)) {
    await step();
    console.log(name);
  }
});
