// Uses the console as a guest, with a team's API token, and as root. Arguments: the member's address and the token.
const assert = require('node:assert/strict');
const { User, run } = require('./user.js');

const [base, token] = process.argv.slice(2);

async function etcd(method, message, headers) {
  const response = await fetch(`${base}/v3/${method}`, { method: 'POST', headers, body: JSON.stringify(message) });
  assert.ok(response.ok, method);
  return response.json();
}

const asRoot = async (password, method, message) =>
  etcd(method, message, { authorization: (await etcd('auth/authenticate', { name: 'root', password })).token });

run(async (browser) => {
  const user = await User.open(browser, `${base}/`);
  const seesOnlyOwn = async (expected) => {
    await expected.first().waitFor();
    assert.doesNotMatch(await user.main.innerText(), /billing|denied/);
  };

  await user.button('Continue without signing in').click();
  await user.go('Services');
  await user.link('<script>alert(1)</script>').waitFor();
  await user.button('Sign in').click();
  await user.signIn('', token);

  await user.go('Keys');
  await user.row('app/').getByRole('link').click();
  await seesOnlyOwn(user.row('orders/'));
  assert.equal(await user.button('New key').count(), 0);
  await user.link('orders/').click();
  await user.link('a').click();
  await user.sees('version 1');
  assert.equal(await user.button('Edit').or(user.button('Delete')).count(), 0);
  await user.go('History');
  await user.page.getByRole('slider').press('ArrowLeft');
  await seesOnlyOwn(user.link('app/orders/a'));
  console.log('seeOwnKeys');

  await user.button('Sign out').click();
  await user.page.getByLabel('Password').waitFor();
  assert.doesNotMatch(await user.main.innerText(), /Your session/);
  await user.signIn('root', 'root');
  await user.go('Configuration');
  await user.page.getByLabel('Search in the text').check();
  await user.page.getByRole('searchbox').fill('hunter');
  await user.row('orders.yml', 'name: hunter').waitFor();
  assert.doesNotMatch(await user.main.innerText(), /hunter2/);

  // The session ends while a dialog is open.
  await user.go('Access');
  await user.button('New role').click();
  await user.fill({ Name: 'late' });
  await asRoot('root', 'auth/user/changepw', { name: 'root', password: 'new' });
  await user.page.keyboard.press('Enter');
  await user.sees('Your session has ended');
  await user.signIn('root', 'new');
  assert.equal(await user.page.getByRole('dialog').getByLabel('Name').inputValue(), 'late');
  await user.confirm('Cancel');

  await user.button('Grant permission', user.row('guests', 'script')).click();
  await user.confirm('Grant', { 'Resource type': 'znode', Name: '/shared' });
  for (const revoked of [user.button('Revoke znode /shared'), user.button('Revoke alice'), user.button('Revoke', user.row('laptop'))]) {
    await revoked.click();
    await user.confirm('Revoke');
    await revoked.waitFor({ state: 'detached' });
  }
  assert.doesNotMatch(await user.main.innerText(), /token:|anonymous:/);
  await user.button('Remove', user.row('http')).click();
  await user.confirm('Remove');
  await user.sees('There are no anonymous roles.');

  const { header } = await asRoot('new', 'maintenance/status', {});
  await asRoot('new', 'maintenance/alarm', { action: 'ACTIVATE', alarm: 'NOSPACE', memberID: header.member_id });
  await user.sees('Alarm NOSPACE');
});
