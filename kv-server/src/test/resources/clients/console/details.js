// Checks details of single pages. Arguments: the member's address, and a folder for screenshots, if any.
const assert = require('node:assert/strict');
const { User, application, run } = require('./user.js');

const [base, pictures] = process.argv.slice(2);
const send = application(base);

const NAMESPACE = '5f1c0a52-7d0e-4b9a-9c35-0d6b2f8e41aa';
const LABEL = `Production (${NAMESPACE})`;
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

/** Each removal has an event that the page hides, so the member's limit is reached with fewer than 1,000 rows. */
async function seeHistoryLimit(admin) {
  const notice = /Changes before .* are not all listed or searched/;
  await admin.go('History');
  await admin.row('redis-1').first().waitFor();
  assert.doesNotMatch(await admin.main.innerText(), notice);
  await admin.go('Keys');
  await Promise.all(Array.from({ length: 10 }, async (_, worker) => {
    for (let i = 0; i < 35; i++) {
      const address = `/registry/v1/services/jobs/instances/${worker}-${i}`;
      await send('PUT', address, INSTANCE);
      await send('DELETE', `${address}?why=finished`);
    }
  }));
  await admin.go('History');
  await admin.sees(notice);
  await admin.look('history-limit');
}

run(async (browser) => {
  await send('PUT', `/registry/v1/services/orders/instances/orders-1?namespace=${NAMESPACE}`, INSTANCE);
  await send('PUT', `/config/v1/documents/orders.json?namespace=${NAMESPACE}`, { pool: 10 });
  await send('PUT', `/config/v1/namespaces/${NAMESPACE}?displayName=Production`);
  for (const [i, Tags] of [[1, ['primary', '<b>ssd</b>']], [2, ['replica']]]) {
    await send('PUT', '/v1/agent/service/register', { Name: 'redis', ID: `redis-${i}`, Address: `127.0.0.${i}`, Port: 6379, Tags });
  }
  const admin = await User.open(browser, `${base}/`, pictures);
  for (const task of [seeDisplayName, seeTags, seeHistoryLimit]) {
    await task(admin);
    console.log(task.name);
  }
});
