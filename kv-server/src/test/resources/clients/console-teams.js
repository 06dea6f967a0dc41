// Uses the console as a guest, as a team and as root. Arguments: the member's address and the team's API token.
const { chromium } = require('playwright-core');

const [base, token] = process.argv.slice(2);

async function main() {
  const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox'] });
  const page = await (await browser.newContext({ locale: 'en-GB' })).newPage();
  page.setDefaultTimeout(30_000);
  page.on('pageerror', (error) => fail(`the page fails: ${error}`));
  const dialog = page.getByRole('dialog');
  const button = (name, within = page) => within.getByRole('button', { name, exact: true });
  const link = (name) => page.getByRole('main').getByRole('link', { name, exact: true });
  const row = (text) => page.getByRole('row').filter({ hasText: text });
  const go = (name) => page.getByRole('navigation').getByRole('link', { name }).click();
  const signIn = async (name, password) => {
    await page.getByLabel('Password').fill(password);
    await page.getByLabel('Name').fill(name);
    await button('Sign in').click();
    await button('Sign out').waitFor();
  };
  const confirm = async (name) => {
    await button(name, dialog).click();
    await dialog.waitFor({ state: 'detached' });
  };
  const shows = async (name, expected) => {
    await expected.first().waitFor();
    const text = await page.getByRole('main').innerText();
    if (/billing|denied/.test(text)) {
      fail(`${name} shows ${text}`);
    }
    console.log(`${name} is filtered`);
  };

  await page.goto(`${base}/`);
  await button('Continue without signing in').click();
  await link('open').waitFor();
  await button('Sign in').click();
  await signIn('', token);

  await go('Keys');
  await row('app/').getByRole('link').click();
  await shows('Keys', row('orders/'));
  await go('Users');
  await shows('Users', page.getByText('service prod / DEFAULT_GROUP / orders*'));
  await go('Services');
  await shows('Services', link('orders'));
  await go('History');
  await shows('History', row('orders'));
  await page.getByRole('slider').press('ArrowLeft');
  await shows('Earlier state', link('app/orders/a'));
  await go('Configuration');
  await shows('Configuration', link('orders.yml'));

  await button('Sign out').click();
  await signIn('root', 'root');
  await go('Users');
  await button('Grant permission', row('/ open')).click();
  await dialog.getByLabel('Resource type').selectOption('znode');
  await dialog.getByLabel('Name', { exact: true }).fill('/shared');
  await confirm('Grant');
  await button('Revoke', page.locator('td div').filter({ hasText: 'znode /shared' })).click();
  await confirm('Revoke');
  await page.getByText('znode /shared').waitFor({ state: 'detached' });
  await button('Grant role', row('alice')).first().click();
  await dialog.getByLabel('Role').selectOption('guests');
  await confirm('Grant');
  await row('alice').getByText('guests').waitFor();
  if (await page.getByText(/token:|anonymous:/).count() > 0) {
    fail('tokens or anonymous roles are listed as users');
  }
  await button('Revoke', row('laptop')).click();
  await confirm('Revoke');
  await row('laptop').waitFor({ state: 'detached' });
  await button('Remove', row('http')).click();
  await confirm('Remove');
  await page.getByText('There are no anonymous roles.').waitFor();
  await browser.close();
  console.log('done');
}

function fail(why) {
  console.log(`failed: ${why}`);
  process.exit(1);
}

main().catch((error) => fail(error.stack));
