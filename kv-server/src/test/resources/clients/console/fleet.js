// Runs a fleet as an administrator and as a team's user. It prints the name of each finished task, and of each fault that it
// waits for. Arguments: a follower's address, and a folder for screenshots, if any.
const assert = require('node:assert/strict');
const http = require('node:http');
const dailyTasks = require('./daily-tasks.js');
const { User, run } = require('./user.js');

const [base, pictures] = process.argv.slice(2);
const PASSWORDS = { root: 'root password', alice: 'пароль 密码' };

/** Reads a document of prod as an application does. */
async function read(document, query = {}) {
  const response = await fetch(`${base}/config/v1/documents/${document}?${new URLSearchParams({ namespace: 'prod', ...query })}`,
    { headers: { authorization: `Basic ${btoa(`root:${PASSWORDS.root}`)}` } });
  return response.text();
}

/** Starts a reverse proxy that serves the member below /tools/fairlead/ and nowhere else, and returns that address. */
async function startProxy() {
  const prefix = '/tools/fairlead';
  const proxy = http.createServer((request, response) => {
    assert.ok(request.url.startsWith(`${prefix}/`), `a request for ${request.url} is outside the prefix`);
    const forwarded = http.request(base + request.url.slice(prefix.length), { method: request.method, headers: request.headers }, (result) => {
      response.writeHead(result.statusCode, result.headers).flushHeaders();
      result.pipe(response);
    });
    response.on('close', () => forwarded.destroy());
    request.pipe(forwarded.on('error', () => response.destroy()));
  });
  await new Promise((resolve) => proxy.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${proxy.address().port}${prefix}/`;
}

async function seeOverview(admin) {
  await admin.row('fraud', 'prod', 'Unavailable', '0 of 8').waitFor();
  await admin.row('kafka', 'public', 'Degraded').waitFor();
  await admin.sees('of 60');
  await admin.page.getByRole('option', { name: 'Preview (staging)' }).waitFor({ state: 'attached' });
  await admin.row('published').first().waitFor();
  await admin.look('overview');
  await admin.go('Services');
  for (const protocol of ['HTTP', 'Nacos', 'Eureka', 'Consul']) {
    await admin.row(protocol).first().waitFor();
  }
  await admin.link('kafka').click();
  await admin.sees('<img src=x onerror=alert(1)> is 98% full');
}

async function editKeys(admin) {
  await admin.go('Keys');
  await admin.button('New key').click();
  await admin.confirm('Continue', { Key: 'greetings/one' });
  await admin.button('Create').click();
  await admin.page.getByLabel('Value').fill('{"to": "the fleet"}');
  await admin.button('Save').click();
  await admin.sees('"the fleet"');
  await admin.look('key');
  await fetch(`${base}/v3/lease/grant`, { method: 'POST', body: JSON.stringify({ ID: 255, TTL: 600 }) });
  await fetch(`${base}/v3/kv/put`, { method: 'POST', body: JSON.stringify({ key: btoa('lock'), lease: 255 }) });
  await admin.go('Keys');
  await admin.link('Leases').click();
  await admin.link('ff').click();
  await admin.link('lock').click();
  await admin.link('attached to lease ff').click();
  await admin.button('Revoke').click();
  await admin.confirm('Revoke');
  await admin.sees('The lease has expired or was revoked.');
}

async function addTeam(admin) {
  await admin.go('Access');
  await admin.button('New role').click();
  await admin.confirm('Add', { Name: 'pay' });
  const role = admin.row('pay').filter({ has: admin.button('Grant permission') });
  for (const [type, namespace, name] of [['service', 'prod', 'payments*'], ['service', 'prod', 'ledger'], ['document', 'prod', 'ledger*'], ['document', 'test', 'ledger*']]) {
    await admin.button('Grant permission', role).click();
    await admin.confirm('Grant', { 'Resource type': type, Namespace: namespace, Name: name, Permission: 'write' });
  }
  for (const [name, granted] of [['root', 'root'], ['alice', 'pay']]) {
    await admin.button('New user').click();
    const password = name === 'root' ? PASSWORDS.root : 'temporary';
    await admin.confirm('Add', { Name: name, Password: password, 'Repeat the password': password });
    await admin.button('Grant role', admin.row(name)).click();
    await admin.confirm('Grant', { Role: granted });
  }
  await admin.button('Enable authentication').click();
  await admin.button('Enable authentication', admin.dialog).click();
  await admin.signIn('root', PASSWORDS.root);
  await admin.sees('Signed in as root');
  await admin.button('Change password', admin.row('alice')).click();
  await admin.confirm('Change password', { 'New password': PASSWORDS.alice, 'Repeat the password': PASSWORDS.alice });
  await admin.button('New token').click();
  await admin.fill({ Name: 'deployments', Permissions: { label: 'Those of the role pay' } });
  await admin.button('Create').click();
  await admin.sees('Copy the token now');
  await admin.confirm('Close');
  await admin.look('access');
}

async function seeOnlyOwnData(alice) {
  for (const [page, own] of [['Overview', 'payments'], ['Services', 'ledger'], ['Configuration', 'ledger.yml'], ['History', 'ledger.yml'], ['Access', 'payments*'], ['Cluster', 'leader']]) {
    await alice.go(page);
    await alice.sees(own, alice.main);
    assert.doesNotMatch(await alice.page.locator('body').innerText(), /orders|fraud|staging|denied|Add member|New user/, page);
  }
}

async function loseMember(admin) {
  await admin.go('Services');
  console.log('stopLeader');
  await admin.sees('Unreachable members');
  await admin.go('Cluster');
  await admin.sees('kvctl member replace');
  await admin.button('Replace', admin.row('unreachable')).click();
  await admin.fill({ 'Peer URL of the new member': '127.0.0.1:2380' });
  await admin.button('Replace', admin.dialog).click();
  await admin.sees(/Nothing was changed.*http:\/\//, admin.dialog);
  await admin.confirm('Cancel');
  await admin.row('unreachable').waitFor();
}

async function loseQuorum(admin) {
  console.log('stopFollower');
  await admin.sees('Other members may still work');
  await admin.page.reload();
  await admin.sees('1 of 3 voting members are reachable');
  await admin.row('this member', 'no leader').waitFor();
  await admin.look('cluster');
}

async function usePhoneInChinese(admin) {
  await admin.page.setViewportSize({ width: 390, height: 800 });
  await admin.page.emulateMedia({ colorScheme: 'dark' });
  await admin.page.getByLabel('Language').selectOption('zh');
  await admin.sees('3 个投票成员中有 1 个可达');
  await admin.look('phone-cluster');
  await admin.open('配置', 'orders.yml');
  await admin.sees('回滚到版本 2');
  await admin.look('phone-document');
  await admin.open('服务', 'payments');
  await admin.sees('健康检查失败');
  assert.ok((await admin.instance('payments-5', '正常').boundingBox()).height < 200);
  await admin.look('phone-service');
  await admin.page.getByLabel('语言').selectOption('en');
  await admin.page.setViewportSize({ width: 1280, height: 800 });
}

async function replaceMember(admin) {
  console.log('resumeFollower');
  await admin.go('Cluster');
  await admin.main.getByText('leader', { exact: true }).waitFor();
  await admin.main.getByText('follower', { exact: true }).waitFor();
  await admin.button('Replace', admin.row('unreachable')).click();
  await admin.button('Replace', admin.dialog).click();
  await admin.sees('--initial-cluster-state existing');
  await admin.confirm('Close');
  await admin.row('not started yet').waitFor();
  const snapshot = admin.page.waitForEvent('download');
  await admin.button('Download snapshot').click();
  await (await snapshot).path();
}

async function perform(user, tasks, own) {
  for (const task of tasks) {
    await task(user, own);
    console.log(task.name);
  }
}

run(async (browser) => {
  const admin = await User.open(browser, `${base}/`, pictures);
  await perform(admin, [seeOverview, editKeys, addTeam]);
  await admin.go('Overview');
  await perform(admin, Object.values(dailyTasks), { failing: 'payments', service: 'orders', address: '10.1.3.14', document: 'orders.yml', read });

  const alice = await User.open(browser, await startProxy());
  await alice.signIn('alice', PASSWORDS.alice);
  await perform(alice, [seeOnlyOwnData]);
  await alice.go('Overview');
  await perform(alice, Object.values(dailyTasks), { failing: 'payments', service: 'ledger', address: '10.1.12.14', document: 'ledger.yml', read });
  await alice.page.context().close();

  await admin.chooseNamespace('prod');
  await perform(admin, [loseMember, loseQuorum, usePhoneInChinese, replaceMember]);
});
