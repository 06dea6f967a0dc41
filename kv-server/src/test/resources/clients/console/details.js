// Checks details of single pages. Arguments: the member's address, and a folder for screenshots, if any.
const assert = require('node:assert/strict');
const { User, application, run } = require('./user.js');

const [base, pictures] = process.argv.slice(2);
const send = application(base);

const NAMESPACE = '5f1c0a52-7d0e-4b9a-9c35-0d6b2f8e41aa';
const LABEL = `Production (${NAMESPACE})`;
const DOCUMENT = '/config/v1/documents/old.json';
const INSTANCE = { host: '127.0.0.1', port: 8080, ttlSeconds: 0 };

async function seeDisplayName(admin) {
  await admin.chooseNamespace(LABEL);
  await admin.open('Services', 'orders');
  await admin.page.getByLabel('Select orders-1').check();
  await admin.button('Set weight').click();
  await admin.sees(`Namespace ${LABEL}`, admin.dialog);
  await admin.look('display-name');
  await admin.confirm('Set weight', { Weight: '0.25' });
  await admin.row('orders-1', 'changed', 'weight set to 0.25').waitFor();
  await admin.go('Configuration');
  await admin.button('Export').click();
  await admin.dialog.getByRole('option', { name: LABEL }).waitFor({ state: 'attached' });
  await admin.confirm('Cancel');
}

async function seeTags(admin) {
  await admin.chooseNamespace('All namespaces');
  await admin.open('Services', 'redis');
  await admin.page.getByRole('searchbox').fill('primary');
  await admin.instance('redis-2').waitFor({ state: 'detached' });
  await admin.instance('redis-1', 'primary', '<b>ssd</b>').waitFor();
  await admin.look('tags');
}

async function pageHistory(admin) {
  await Promise.all(Array.from({ length: 120 }, (_, i) => send('PUT', `/registry/v1/services/job-${i}/instances/1?group=batch`, INSTANCE)));
  await admin.go('History');
  await admin.button('Next').click();
  await admin.row('orders.json').waitFor();
  await admin.button('Documents 1').click();
  await admin.row('job-').first().waitFor({ state: 'detached' });
  await admin.row('orders.json').waitFor();
  await admin.go('Services');
  await admin.main.getByLabel('Group').selectOption('batch');
  await admin.sees('1–100 of 120');
  await admin.button('Next').click();
  await admin.row('job-119').waitFor();
  await admin.look('service-group');
}

async function findDeleted(admin) {
  await send('PUT', DOCUMENT, { pool: 1 });
  await send('GET', `${DOCUMENT}?client=stuck`);
  await send('DELETE', DOCUMENT);
  await admin.go('Configuration');
  await admin.page.getByRole('searchbox').fill('old');
  await admin.button('Show the deleted documents that match (1)').click();
  await admin.row('old.json').waitFor();
  await admin.look('deleted');
  await admin.link('Review and restore').click();
  await admin.button('Restore').click();
  await admin.confirm('Roll back for all clients in public');
  await admin.button('Delete').waitFor();
  await Promise.all(Array.from({ length: 30 }, (_, i) => send('GET', `${DOCUMENT}?client=pod-${i}`)));
  await admin.sees('1–25 of 31');
  await admin.sees('stuck');
  await admin.look('clients');
}

/** Requests that the browser holds back look like those to a member that hangs. */
async function cancelWithoutResponse(admin) {
  const isDeletion = (request) => request.method() === 'DELETE';
  await admin.page.route('**/v1/**', (route) => (isDeletion(route.request()) ? route.abort() : undefined));
  await admin.button('Delete').click();
  await admin.button('Delete from public').click();
  await admin.sees('The outcome is unknown', admin.dialog);
  await admin.page.route('**/v1/**', () => {});
  await Promise.all([admin.page.waitForRequest(isDeletion), admin.button('Delete from public').click()]);
  await Promise.all([admin.page.waitForEvent('requestfailed', isDeletion), admin.confirm('Cancel')]);
  await admin.sees('The outcome is unknown');
  await admin.sees('Connection lost');
  await admin.look('cancelled');
  await admin.page.unrouteAll();
  await admin.page.getByText('Connection lost').waitFor({ state: 'detached' });
  await send('GET', DOCUMENT);
}

/** A browser has six HTTP/1.1 connections for all tabs. */
async function openManyTabs(admin) {
  const tabs = [];
  while (tabs.length < 8) {
    tabs.push(await admin.page.context().newPage());
    await tabs.at(-1).goto(`${base}/ui/#/${tabs.length % 3 ? 'services/public/batch/job-1' : 'config/public/DEFAULT_GROUP/old.json'}`);
    await admin.sees(/registered|stuck/, tabs.at(-1));
  }
  await send('PUT', '/registry/v1/services/job-1/instances/newest?group=batch', INSTANCE);
  await send('PUT', `${DOCUMENT}?comment=newest`, { pool: 2 });
  for (const tab of tabs) {
    assert.equal(await tab.evaluate(() => document.hidden), false);
    await admin.sees('newest', tab);
  }
}

run(async (browser) => {
  await send('PUT', `/registry/v1/services/orders/instances/orders-1?namespace=${NAMESPACE}`, INSTANCE);
  await send('PUT', `/config/v1/documents/orders.json?namespace=${NAMESPACE}`, { pool: 10 });
  await send('PUT', `/config/v1/namespaces/${NAMESPACE}?displayName=Production`);
  for (const [i, Tags] of [[1, ['primary', '<b>ssd</b>']], [2, ['replica']]]) {
    await send('PUT', '/v1/agent/service/register', { Name: 'redis', ID: `redis-${i}`, Address: `127.0.0.${i}`, Port: 6379, Tags });
  }
  const admin = await User.open(browser, `${base}/`, pictures);
  for (const task of [seeDisplayName, seeTags, pageHistory, findDeleted, cancelWithoutResponse, openManyTabs]) {
    await task(admin);
    console.log(task.name);
  }
});
