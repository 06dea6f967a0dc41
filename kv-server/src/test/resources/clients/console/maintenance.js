// Takes instances out of service. Arguments: the member's address, and a folder for screenshots, if any.
const assert = require('node:assert/strict');
const { User, application, run } = require('./user.js');

const [base, pictures] = process.argv.slice(2);
const send = application(base);
const ORDERS = '/registry/v1/services/orders/instances';
const REPORT = { host: '127.0.0.2', port: 80, metadata: { version: '1', debug: 'on', banner: 'a\r\nb' } };

async function openDialog(user, action) {
  await user.page.getByLabel('Select all').check();
  await user.button(action).press('Enter');
}

async function drainHost(user) {
  await user.button('Drain or return a host').click();
  await user.confirm('Show instances', { 'Address or host name': '127.0.0.2' });
  await openDialog(user, 'Drain');
  await user.sees(/will be available: prod\/cart$/);
  await user.fill({ Reason: '<b>kernel</b> update' });
  await user.page.keyboard.press('Enter');
  await user.page.locator('[aria-label=Instances]:focus').waitFor();
  await user.instance('cart', 'Draining', '<b>kernel</b> update').waitFor();
  await user.look('host');
  await openDialog(user, 'Undrain');
  await user.confirm('Undrain');
}

async function editInstances(user) {
  await user.link('orders').click();
  await user.sees('2 of 2');
  await openDialog(user, 'Edit metadata');
  await user.fill({ version: '2', 'New key': 'canary', 'New value': 'a=b' });
  await user.dialog.getByLabel('Remove debug').check();
  await user.look('metadata');
  await user.confirm('Edit metadata');
  const { overrides } = await (await fetch(`${base}${ORDERS}/a`)).json();
  assert.deepEqual(overrides, { metadata: { canary: 'a=b', version: '2' }, removedMetadata: ['debug'] });

  await openDialog(user, 'Set weight');
  await user.fill({ Weight: '0' });
  await user.sees('No instance of this service will be available.');
  await user.confirm('Cancel');

  await openDialog(user, 'Mark out of service');
  await user.confirm('Mark out of service', { Reason: 'bad disk' });
  await send('DELETE', `${ORDERS}/a`);
  await send('PUT', `${ORDERS}/a`, { ...REPORT, port: 8080 });
  await user.instance(':8080', 'Out of service', 'bad disk').waitFor();
}

async function dismiss(user) {
  await openDialog(user, 'Deregister');
  await user.confirm('Deregister');
  await user.button('Dismiss').click();
  await user.confirm('Dismiss');
  await user.link('cart').waitFor();
  assert.equal(await user.link('orders').count(), 0);
}

async function seeUnreachedCallers(user) {
  await send('POST', '/znodes/v1/services/stock/a', { address: '127.0.0.4', port: 80, payload: { metadata: { 'dubbo.endpoints': '[]' } } });
  await user.link('stock').click();
  await user.sees('1 of 1');
  await openDialog(user, 'Drain');
  await user.sees(/^Dubbo callers can still find a provider/);
  await user.sees(/^The callers that this change reaches will find no instance/);
  await user.confirm('Cancel');
  await openDialog(user, 'Deregister');
  await user.sees(/registered again at once while its znode exists/);
}

run(async (browser) => {
  await send('PUT', `${ORDERS}/a`, REPORT);
  await send('PUT', `${ORDERS}/b`, { ...REPORT, host: '127.0.0.3' });
  await send('PUT', '/registry/v1/services/cart/instances/a?namespace=prod', { ...REPORT, port: 81 });
  const user = await User.open(browser, `${base}/ui/#/services`, pictures);
  for (const task of [drainHost, editInstances, dismiss, seeUnreachedCallers]) {
    await task(user);
    console.log(task.name);
  }
});
