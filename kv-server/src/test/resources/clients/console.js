// Uses the console in a real browser, as people do. Arguments: the member's address, and a folder for pictures, if any.
const { mkdirSync } = require('node:fs');
const { chromium } = require('playwright-core');
const axe = require('axe-core').source;

const [base, pictures] = process.argv.slice(2);
const WAIT_MILLIS = 60_000;

async function main() {
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox'] });
  const context = await browser.newContext({ locale: 'en-GB', viewport: { width: 1280, height: 800 } });
  const page = await context.newPage();
  page.setDefaultTimeout(WAIT_MILLIS);
  page.on('pageerror', (error) => fail(`the page fails: ${error}`));
  page.on('console', (message) => {
    // A browser keeps the style of text that is typed over; the policy refuses it, and the editor has its own.
    const isHarmless = /^(Failed to load resource|Applying inline style)/.test(message.text());
    if (message.type() === 'error' && !isHarmless) {
      fail(`the page complains: ${message.text()}`);
    }
  });
  page.on('dialog', (dialog) => fail(`what a user stored has run: ${dialog.message()}`));

  const button = (name, within = page) => within.getByRole('button', { name, exact: true });
  const row = (text) => page.getByRole('row').filter({ hasText: text });
  const confirm = async (name, fields = {}) => {
    const dialog = page.getByRole('dialog');
    for (const [label, value] of Object.entries(fields)) {
      await dialog.getByLabel(label, { exact: true }).fill(value);
    }
    await button(name, dialog).click();
    await dialog.waitFor({ state: 'detached' });
  };
  const go = async (name) => {
    await page.getByRole('navigation').getByRole('link', { name }).click();
    await page.getByRole('heading', { name, level: 1 }).waitFor();
  };
  const look = async (name) => {
    const problems = await context.newCDPSession(page).then(async (devtools) => {
      const { result } = await devtools.send('Runtime.evaluate', {
        expression: `${axe}; axe.run(document, { resultTypes: ['violations'] }).then(({ violations }) => JSON.stringify(violations
          .filter(({ impact }) => ['serious', 'critical'].includes(impact)).map(({ id, nodes }) => id + ' ' + nodes[0].html)))`,
        awaitPromise: true, returnByValue: true,
      });
      return JSON.parse(result.value);
    });
    if (problems.length > 0) {
      fail(`${name} is hard to use for some: ${problems.join('\n')}`);
    }
    if (pictures) {
      mkdirSync(pictures, { recursive: true });
      await page.screenshot({ path: `${pictures}/${name}.png` });
    }
    say(`${name} can be used`);
  };

  await page.goto(`${base}/`);
  await page.getByRole('heading', { name: 'Services' }).waitFor();
  await row('<script>').waitFor();
  await look('services');
  await page.getByRole('searchbox').fill('order');
  await row('<script>').waitFor({ state: 'detached' });
  await page.getByRole('link', { name: 'orders' }).click();
  await button('Mark out of service', row('orders-1')).click();
  await confirm('Mark out of service');
  await row('orders-1').getByText('OUT_OF_SERVICE', { exact: true }).waitFor();
  await look('service');
  say('the leader may die');
  await row('orders-after').waitFor();
  say('it goes on behind the leader');

  await go('Configuration');
  await button('New document').click();
  await confirm('Continue', { Name: 'orders.yml' });
  const editor = page.getByLabel('orders.yml');
  await editor.click();
  await page.keyboard.insertText('greeting: [hello\nport: 8080\n');
  await button('Review and publish').click();
  await button('Publish to all clients', page.getByRole('dialog')).click();
  await page.getByRole('alert').filter({ hasText: 'line 2' }).first().waitFor();
  await editor.click();
  await page.keyboard.press('Control+A');
  await page.keyboard.insertText('greeting: hello\nport: 8080\n');
  await button('Review and publish').click();
  await page.getByText('+ greeting: hello').waitFor();
  await confirm('Publish to all clients', { Comment: 'a first greeting' });
  await page.getByText(/^version \d+$/).waitFor();
  await page.getByText('a first greeting').first().waitFor();
  await context.request.get(`${base}/config/v1/documents/orders.yml?client=orders-1`);
  await page.getByRole('heading', { name: 'Clients', exact: true }).waitFor();
  await editor.click();
  await page.keyboard.insertText('# for some\n');
  await button('Review and publish').click();
  await page.getByLabel('Canary (gray) release').check();
  await button('Publish to selected clients').click();
  await page.getByRole('alert').filter({ hasText: 'Enter a label' }).waitFor();
  await confirm('Publish to selected clients', { 'Client labels': 'blue' });
  await page.getByText('canary: blue').waitFor();
  await look('document');
  await button('1').click();
  await page.getByText('its clients (blue) keep version 2').waitFor();
  await page.getByLabel('Also withdraw').check();
  await confirm('Roll back', {});
  await page.getByText('withdrawn').waitFor();
  await go('Configuration');
  await look('configuration');

  await go('Keys');
  await button('New key').click();
  await confirm('Continue', { Key: 'greetings/one' });
  await button('Create').click();
  await page.getByLabel('Value').fill('{"to": "the fleet"}');
  await button('Save').click();
  await page.getByText('"the fleet"').waitFor();
  await look('key');
  await go('Keys');
  await page.getByRole('link', { name: 'greetings/' }).waitFor();
  await context.request.post(`${base}/v3/lease/grant`, { data: { ID: 255, TTL: 600 } });
  await context.request.post(`${base}/v3/kv/put`, { data: { key: 'bG9jaw==', value: 'bWU=', lease: 255 } });
  await page.getByRole('link', { name: 'Leases' }).click();
  await page.getByRole('link', { name: 'ff', exact: true }).click();
  await page.getByText(/^TTL: 600 seconds/).waitFor();
  await page.getByRole('link', { name: 'lock' }).click();
  await page.getByRole('link', { name: 'attached to lease ff' }).click();
  await button('Revoke').click();
  await confirm('Revoke');
  await page.getByText('The lease has expired or was revoked.').waitFor();

  await go('History');
  await row('orders-after').first().waitFor();
  await page.getByRole('slider').press('ArrowLeft');
  await page.getByRole('heading', { name: 'Added since then' }).first().waitFor();
  await page.getByRole('link', { name: 'orders.yml' }).waitFor();
  await page.getByRole('link', { name: 'greetings/one' }).waitFor();
  await look('history');
  await go('Cluster');
  await page.getByText('leader', { exact: true }).waitFor();
  await row('unreachable').waitFor();
  await look('cluster');
  await button('Replace', row('unreachable')).click();
  await button('Replace', page.getByRole('dialog')).click();
  await page.getByText('--initial-cluster-state existing').waitFor();
  await confirm('Done');
  await row('not started yet').waitFor();
  const copy = page.waitForEvent('download');
  await button('Download snapshot').click();
  await (await copy).path();
  await go('Users');
  await page.getByText('There are no users.').waitFor();
  await look('users');

  await page.getByLabel('Language').selectOption('zh');
  await page.getByRole('heading', { name: '用户' }).waitFor();
  await page.setViewportSize({ width: 390, height: 800 });
  await page.emulateMedia({ colorScheme: 'dark' });
  await page.goto(`${base}/ui/#/services`);
  await page.getByRole('heading', { name: '服务' }).waitFor();
  await look('services-dark-chinese-phone');
  await browser.close();
  say('done');
}

const say = (line) => console.log(line);

function fail(why) {
  console.log(`failed: ${why}`);
  process.exit(1);
}

main().catch((error) => fail(error.stack));
