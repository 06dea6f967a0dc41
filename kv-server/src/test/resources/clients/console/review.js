// Concurrent edits, secrets, and a review by two users. Arguments: the member's address, root's token, and a folder for screenshots, if any.
const assert = require('node:assert/strict');
const { User, run } = require('./user.js');

const [base, token, pictures] = process.argv.slice(2);
const MARKUP = '<img src=x onerror=alert(1)>';

async function send(method, path, body) {
  const response = await fetch(base + path, { method, body, headers: { authorization: `Bearer ${token}` } });
  const text = await response.text();
  assert.ok(response.ok, `${method} ${path}: ${text}`);
  return text;
}

const address = (name, query = '') => `/config/v1/documents/${name}?namespace=prod${query}`;
const read = (name = 'orders.yml') => send('GET', address(name));
const orders = (db, pool, mode = 'a') => `db: ${db}\nport: 1\npool: ${pool}\nzone: x\nmode: ${mode}\n`;
const publish = (...values) => send('PUT', address('orders.yml'), orders(...values));
const publishCanary = (...values) => send('PUT', address('orders.yml/gray', '&label=blue'), orders(...values));

/** Replaces the editor's text, once that contains `expected`. */
async function type(user, expected, text, name = 'orders.yml') {
  await user.page.getByRole('textbox', { name }).filter({ hasText: expected }).click();
  await user.page.keyboard.press('ControlOrMeta+a');
  await user.page.keyboard.insertText(text);
}

/** Opens a dialog with the keyboard, and waits until it shows a text. */
async function ask(user, button, text) {
  await user.button(button).and(user.page.locator(':enabled')).press('Enter');
  await user.sees(text, user.dialog);
}

async function isRefused(user, action, text = 'changed meanwhile') {
  await user.button(action, user.dialog).click();
  await user.sees(text, user.dialog);
}

async function mergeEdits({ alice }) {
  await alice.open('Configuration', 'orders.yml');
  await type(alice, 'pool: 10', orders('old', 20));
  await ask(alice, 'Review and publish', 'pool: 20');
  await publish('new', 10);
  await isRefused(alice, 'Publish to all clients in prod');
  assert.equal(await read(), orders('new', 10));
  await alice.confirm('Publish to all clients in prod');
  assert.equal(await read(), orders('new', 20));

  await ask(alice, 'version 2', 'pool: 10');
  await publish('newer', 20);
  await isRefused(alice, 'Roll back for all clients in prod', 'Later changes');
  await alice.confirm('Publish to all clients in prod');
  assert.equal(await read(), orders('newer', 10));

  await ask(alice, 'Delete', 'db: newer');
  await publish('old', 10);
  await isRefused(alice, 'Delete from prod');
  await alice.confirm('Delete from prod');
  await ask(alice, 'Restore', 'db: old');
  await alice.confirm('Roll back for all clients in prod');
}

async function mergeCanaries({ alice }) {
  await publishCanary('old', 20);
  await alice.button('Edit canary').click();
  await type(alice, 'pool: 20', orders('old', 30));
  await publishCanary('old', 20, 'b');
  await publish('old', 15);
  await ask(alice, 'Review and publish', 'could not be merged');
  await alice.look('conflict');
  await alice.confirm('Resolve in the editor');
  await type(alice, /pool: 30.*pool: 15.*mode: b/s, orders('old', 35, 'b'));
  await ask(alice, 'Review and publish', 'pool: 35');
  await alice.confirm('Publish to clients with label blue in prod');

  await ask(alice, 'Review and promote', 'pool: 35');
  await publish('hotfix', 15);
  await isRefused(alice, 'Promote to all clients in prod');
  await alice.confirm('Promote to all clients in prod');
  assert.equal(await read(), orders('hotfix', 35, 'b'));
}

async function findAndEncrypt({ alice }) {
  await alice.open('Configuration', 'long.yml');
  await ask(alice, 'Edit description and tags', 'Tags');
  await alice.confirm('Save', { Description: MARKUP, Tags: 'db, eu' });
  await alice.sees(MARKUP);
  await alice.button('Find').click();
  await alice.page.keyboard.type('password\n');
  await alice.page.locator('[data-note="not encrypted"]').waitFor();
  await ask(alice, 'Encrypt a value', 'line 401');
  await alice.confirm('Encrypt');
  await alice.page.locator('[data-note="encrypted"]').waitFor();
  await alice.look('encrypted');
  await ask(alice, 'Review and publish', '{cipher}••••');
  assert.doesNotMatch(await alice.dialog.innerText(), /s3cret/);
  await alice.confirm('Publish to all clients in prod');
  const [, encrypted] = /password: '\{cipher}(\w+)' # rotate\n/.exec(await read('long.yml'));
  assert.equal(await send('POST', '/spring/decrypt', encrypted), "{a:b}it's #s3cret");
}

async function propose({ alice, root }) {
  await ask(root, 'Require approval', 'will be refused');
  await root.confirm('Require approval');
  await alice.open('Configuration', 'orders.yml');
  await type(alice, 'pool: 35', orders('hotfix', 40));
  await ask(alice, 'Review and publish', 'is protected');
  await alice.confirm('Create change request', { Comment: 'A larger pool for the sale' });
  await alice.sees('awaiting review');
  await alice.go('Configuration');
  await alice.button('Clone').click();
  await alice.fill({ 'From namespace': 'test', 'To namespace': 'prod', 'If a document exists and differs': 'overwrite' });
  await alice.sees('+limit: 2', alice.dialog);
  await alice.fill({ 'When to publish': '1' });
  await alice.look('clone');
  await alice.confirm('Add to change request 1');
  await alice.sees('Send the address of this page');
  assert.equal(await alice.button('Approve').or(alice.button('Publish in prod')).count(), 0);
}

async function review({ alice, bob }) {
  await bob.link('#1 A larger pool for the sale').click();
  await ask(bob, 'Approve', 'pool: 40');
  await alice.button('Edit').click();
  await type(alice, 'pool: 40', orders('hotfix', 50));
  await alice.look('request-editor');
  await send('PUT', '/config/v1/change-requests/1', JSON.stringify({ revision: 2, comment: 'A concurrent edit' }));
  await alice.button('Keep my edits').click();
  await alice.button('Save').click();
  await alice.row('pool: 50').waitFor();
  await isRefused(bob, 'Approve', 'edited');
  await bob.confirm('Cancel');
  await ask(bob, 'Approve', 'pool: 50');
  await bob.confirm('Approve', { Comment: 'The database has enough connections' });
  await bob.look('change-request');
  assert.equal(await read(), orders('hotfix', 35, 'b'));
  await ask(alice, 'Publish in prod', 'limit: 2');
  await alice.confirm('Publish in prod');
  assert.deepEqual([await read(), await read('limits.yml')], [orders('hotfix', 50), 'limit: 2\n']);
}

async function overrideAndClose({ alice, root }) {
  for (const change of [{ name: 'limits.yml', content: 'limit: 3\n' }, { name: 'long.yml', action: 'delete' }]) {
    await send('POST', '/config/v1/change-requests', JSON.stringify({ namespace: 'prod', comment: MARKUP, changes: [change] }));
  }
  await alice.link('limits.yml').click();
  await ask(alice, 'version 1', 'limit: 1');
  await alice.confirm('Roll back for all clients in prod');
  await alice.go('Change requests');
  await alice.sees(MARKUP);
  await alice.look('change-requests');
  await alice.link(`#3 ${MARKUP}`).click();
  await ask(alice, 'Close request', 'Nothing is published');
  await alice.confirm('Close request');
  await alice.sees('Closed by');

  await root.link(`#2 ${MARKUP}`).click();
  await root.button('Merge and edit').click();
  await type(root, /limit: 3.*limit: 1/s, 'limit: 4\n', 'limits.yml');
  await root.button('Save').click();
  const override = async (text) => {
    await ask(root, 'Publish without approval', text);
    await root.confirm('Publish without approval', { Reason: 'outage' });
    await root.sees('published without approval');
    await root.link('limits.yml').click();
  };
  await override('limit: 4');
  await type(root, 'limit: 4', 'limit: 5\n', 'limits.yml');
  await ask(root, 'Review and publish', 'is protected');
  await root.page.getByLabel('Selected clients only').check();
  await root.confirm('Create change request', { 'Client labels': 'blue', Comment: 'try' });
  await override('canary: label blue');
  assert.equal(await read('limits.yml'), 'limit: 4\n');
  await ask(root, 'Review and promote', 'is protected');
  await root.confirm('Create change request', { Comment: 'promote' });
  await override('promotes canary');
  assert.equal(await read('limits.yml'), 'limit: 5\n');
}

async function maskSecrets({ bob }) {
  const visible = '\nmax-tokens: 5\n';
  const texts = [
    'db.password XX', 'password=a\\\r\nXX\\\r\nXX', 'password:\n  XX', 'tokens:\n- XX', 'secrets:\n  db: XX\n  token: XX',
    'secret = """\nXX\n"""', 'url: redis://:X/XX@XX@host/0', 'url=jdbc:oracle:thin:u/XX@h', '- name: DB_PASSWORD\n  value: XX',
    '-----BEGIN PRIVATE KEY-----\nXX\n-----END PRIVATE KEY-----', 'token: |\n<<<<<<< yours\n  XX\na: 1\n=======\n  XX\n>>>>>>> version 2',
  ].map((text) => text + visible);
  for (const shown of await bob.page.evaluate(async (all) => all.map((await import('/ui/secrets.js')).masked), texts)) {
    assert.ok(!shown.includes('XX') && shown.endsWith(visible), shown);
  }
  const switches = ['authorization:\r\n  enabled: true\r\n  key: XX', 'use-token=true', 'secrets:\n- true # XX', '{"authorization":{"key":"XX","enabled":true}}'];
  for (const shown of await bob.page.evaluate(async (all) => all.map((await import('/ui/secrets.js')).masked), switches)) {
    assert.ok(!shown.includes('XX') && shown.includes('true'), shown);
  }
}

async function findWaiting({ bob }) {
  const create = async (enabled, key) => JSON.parse(await send('POST', '/config/v1/change-requests', JSON.stringify(
    { namespace: 'prod', comment: `The ${key} key`, changes: [{ name: 'gateway.yml', content: `authorization:\n  enabled: ${enabled}\n  key: ${key}\n` }] })));
  await create(true, 'lost');
  const { id, revision } = await create(true, 'first');
  await send('POST', `/config/v1/change-requests/${id}/publish`, JSON.stringify({ revision, override: 'setup' }));
  await create(false, 'second');
  await bob.go('Overview');
  const count = bob.page.getByTitle('Waiting for your review: 1');
  await count.waitFor();
  await bob.sees('Pending requests: 2');
  await bob.look('waiting-overview');
  await bob.go('Change requests');
  await bob.row('The lost key', 'outdated').waitFor();
  const waiting = bob.row('The second key', 'awaiting your review');
  await waiting.waitFor();
  await bob.look('waiting-list');
  await waiting.getByRole('link').click();
  await ask(bob, 'Approve', 'Changed lines with masked text: 1.');
  assert.match(await bob.dialog.innerText(), /enabled: true.*enabled: false.*key: •+\s+masked value changed/s);
  await bob.look('masked-change');
  await bob.confirm('Approve');
  await count.waitFor({ state: 'detached' });
}

async function reviewTokenRequest({ root, bob }) {
  const created = JSON.parse(await send('POST', '/auth/v1/tokens', JSON.stringify({ name: 'application', role: 'bob' })));
  await fetch(`${base}/config/v1/change-requests`, {
    method: 'POST', headers: { authorization: `Bearer ${created.token}` },
    body: JSON.stringify({ namespace: 'prod', comment: 'from a token', changes: [{ name: 'new.yml', content: 'a: 1' }] }),
  });
  await bob.page.goto(`${base}/ui/#/requests?namespace=prod`);
  await bob.link(/from a token/).click();
  await bob.button('Approve').click();
  await bob.confirm('Approve');
  await bob.sees('Approved by');
  await bob.sees('two users must approve');
  await bob.look('second-approval');
  await root.page.goto(`${base}/ui/#/requests?namespace=prod`);
  await root.sees('can write documents: application.');
  await root.look('protection-warning');
  await root.go('Access');
  await root.button('New token').click();
  await root.fill({ Name: 'deploy', Permissions: 'Those of the role bob' });
  await root.dialog.getByRole('checkbox').check();
  await root.look('pipeline-token');
  await root.button('Create').click();
  await root.sees('Copy the token now');
  await root.page.keyboard.press('Escape');
  await root.row('deploy', 'pipeline', 'created by root').waitFor();
  await root.button('Grant permission', root.row('alice')).click();
  await root.fill({ 'Resource type': 'namespace', Permission: 'approve' });
  await root.look('approve-grant');
  await root.confirm('Grant');
  await root.row('alice', 'write and approve').first().waitFor();
}

async function setQuota({ root, bob }) {
  await root.go('Quotas');
  await root.button('Edit').click();
  await root.page.getByRole('spinbutton', { name: 'Documents' }).fill('1');
  await root.page.getByRole('spinbutton', { name: 'Size (MiB)' }).fill('1.5');
  await root.button('Save').click();
  await root.page.getByRole('cell', { name: /of 1.5 M/ }).waitFor();
  await bob.go('Quotas');
  await bob.page.getByRole('cell', { name: /of 1 Full/ }).waitFor();
  assert.equal(await bob.button('Edit').count(), 0);
}

run(async (browser) => {
  await publish('old', 10);
  await send('PUT', address('limits.yml'), 'limit: 1\n');
  await send('PUT', '/config/v1/documents/limits.yml?namespace=test', 'limit: 2\n');
  await send('PUT', address('long.yml'), `${Array.from({ length: 400 }, (_, i) => `key${i}: ${i}\n`).join('')}password: '{a:b}it''s #s3cret' # rotate\n`);
  const users = {};
  for (const name of ['root', 'bob', 'alice']) {
    users[name] = await User.open(browser, `${base}/ui/#/requests?namespace=prod`, pictures);
    await users[name].signIn(name, name);
  }
  for (const task of [maskSecrets, mergeEdits, mergeCanaries, findAndEncrypt, propose, review, overrideAndClose, findWaiting, reviewTokenRequest, setQuota]) {
    await task(users);
    console.log(task.name);
  }
});
