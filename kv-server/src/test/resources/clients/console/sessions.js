// Uses one sign-in in several tabs while members fail. Arguments: root's token, and the members' ports, the leader's first.
const assert = require('node:assert/strict');
const { execFileSync } = require('node:child_process');
const { once } = require('node:events');
const http = require('node:http');
const https = require('node:https');
const { User, run } = require('./user.js');

const [token, ...ports] = process.argv.slice(2);
// Browsers send no Sec-Fetch headers to these names.
const member = (i) => `http://n${i}.fairlead.test:${ports[i]}`;

async function asRoot(method, path, body, status = 200) {
  assert.equal((await fetch(`http://127.0.0.1:${ports[0]}${path}`, { method, body, headers: { authorization: token } })).status, status, path);
}

async function listen(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server.address().port;
}

async function newTab(user, address) {
  const page = await user.page.context().newPage();
  page.setDefaultTimeout(50_000);
  await page.goto(address);
  return Object.assign(new User(), { page, main: page.getByRole('main') });
}

async function useProxy(browser) {
  const pem = execFileSync('openssl', 'req -x509 -newkey rsa:2048 -nodes -keyout - -subj /CN=proxy.test'.split(' '), { stdio: 'pipe' });
  const port = await listen(https.createServer({ key: pem, cert: pem }, (request, response) => request.pipe(http.request({
    host: '127.0.0.1', port: ports[0], method: request.method, path: request.url.replace('/prefix', ''), headers: { ...request.headers, host: 'member' },
  }, (reply) => reply.pipe(response.writeHead(reply.statusCode, reply.headers))))));
  const user = await User.open(browser, `https://proxy.test:${port}/prefix/ui/`);
  await user.signIn('alice', 'alice');
  const [{ name, secure, httpOnly, sameSite }] = await user.page.context().cookies();
  assert.deepEqual([name.slice(0, 7), secure, httpOnly, sameSite], ['__Host-', true, true, 'Strict']);
  const second = await newTab(user, user.page.url());
  await second.button('Sign out').click();
  await Promise.all([user, second].map((tab) => tab.sees('You have signed out.')));
  await user.page.context().close();
}

async function callFromOtherPort(user) {
  const { page } = await newTab(user, `http://n0.fairlead.test:${await listen(http.createServer((request, response) => response.end()))}`);
  const results = await page.evaluate(async (base) => {
    const call = (init) => fetch(`${base}/v3/kv/put`, { method: 'POST', body: `{"key":"${btoa('forged')}"}`, credentials: 'include', ...init })
      .then(({ type }) => type, () => 'blocked');
    await fetch(`${base}/auth/v1/session`, { method: 'POST', mode: 'no-cors', credentials: 'include', body: '{"name":"root","password":"root"}' });
    return [await call({ mode: 'no-cors' }), await call({ headers: { 'x-fairlead-origin': globalThis.origin } })];
  }, member(0));
  assert.deepEqual(results, ['opaque', 'blocked']);
  await asRoot('GET', '/v1/kv/forged', undefined, 404);
  await page.close();
}

run(async (browser) => {
  await useProxy(browser);
  await asRoot('PUT', '/config/v1/documents/a.txt', 'first');
  const user = await User.open(browser, `${member(0)}/ui/`);
  await user.signIn('alice', 'alice');
  await callFromOtherPort(user);
  const other = await newTab(user, `${member(2)}/ui/`);
  await other.sees('Signed in as alice');

  await user.open('Configuration', 'a.txt');
  await user.page.getByRole('textbox', { name: 'a.txt' }).filter({ hasText: 'first' }).click();
  await user.page.keyboard.insertText('my draft');
  await asRoot('DELETE', '/auth/v1/users/alice/sessions', undefined, 204);
  await Promise.all([user, other].map((tab) => tab.sees('an administrator signed you out')));
  await other.signIn('alice', 'alice');
  await user.sees('my draft');

  console.log('stopLeader');
  await other.sees('Unreachable members');
  await user.button('Sign out').click();
  await user.sees('You are still signed in');
  await other.page.reload();
  await other.open('Configuration', 'a.txt');

  console.log('stopFollower');
  await other.sees('Other members may still work');
  await other.page.reload();
  await other.button('Sign out').click();
  await other.sees('The cluster could not record that');
  await other.signIn('alice', 'alice');
}, ['--host-resolver-rules=MAP *.test 127.0.0.1', '--no-proxy-server', '--ignore-certificate-errors']);
