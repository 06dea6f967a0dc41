// A person at a real browser, who uses the console through its controls alone.
const { mkdirSync } = require('node:fs');
const { chromium } = require('playwright-core');
const axe = require('axe-core').source;

const WAIT_MILLIS = 50_000;

function fail(why) {
  console.error(why);
  console.log(`failed: ${why.split('\n')[0]}`);
  process.exit(1);
}

class User {
  /** `pictures` is a folder for screenshots, if they are wanted. */
  static async open(browser, address, pictures) {
    const context = await browser.newContext({ locale: 'en-GB', ignoreHTTPSErrors: true, viewport: { width: 1280, height: 800 } });
    const page = await context.newPage();
    page.setDefaultTimeout(Number(process.env.WAIT_MILLIS ?? WAIT_MILLIS));
    page.on('pageerror', (error) => fail(`the page fails: ${error.stack}`));
    page.on('console', (message) => {
      // A browser keeps the style of text that is typed over; the policy refuses it, and the editor has its own.
      if (message.type() === 'error' && !/^(Failed to load resource|Applying inline style)/.test(message.text())) {
        fail(`the page logs an error: ${message.text()}`);
      }
    });
    page.on('dialog', (dialog) => (dialog.type() === 'beforeunload' ? dialog.accept() : fail(`stored text has run: ${dialog.message()}`)));
    await page.goto(address);
    return Object.assign(new User(), { page, pictures, dialog: page.getByRole('dialog'), main: page.getByRole('main') });
  }

  button(name, within = this.page) {
    return within.getByRole('button', { name, exact: true });
  }

  link(name, within = this.main) {
    return within.getByRole('link', { name, exact: true });
  }

  row(...texts) {
    return texts.reduce((rows, hasText) => rows.filter({ hasText }), this.page.getByRole('row'));
  }

  /** A row of a service's instances. The service's history, on the same page, has rows with the same words. */
  instance(...texts) {
    return this.row(...texts).filter({ has: this.page.getByRole('checkbox') });
  }

  sees(text, within = this.page) {
    return within.getByText(text).filter({ visible: true }).first().waitFor();
  }

  async go(name) {
    await this.link(name, this.page.getByRole('navigation')).click();
    await this.page.getByRole('heading', { name, level: 1 }).waitFor();
  }

  async open(page, name) {
    await this.go(page);
    await this.link(name).click();
    await this.page.getByRole('heading', { name, level: 1 }).waitFor();
  }

  async chooseNamespace(label) {
    await this.page.getByRole('banner').getByLabel('Namespace').selectOption({ label });
    await this.sees(label, this.main.locator('.place'));
  }

  /** Fills the fields of the open dialog, which are named by their labels. */
  async fill(fields) {
    for (const [name, value] of Object.entries(fields)) {
      const list = this.dialog.getByRole('combobox', { name, exact: true });
      const field = this.dialog.getByLabel(name, { exact: true });
      await list.or(field).waitFor();
      await (await list.count() ? list.selectOption(value) : field.fill(value));
    }
  }

  async confirm(action, fields = {}) {
    await this.fill(fields);
    await this.dialog.getByRole('button', { name: action, exact: true }).click();
    await this.dialog.waitFor({ state: 'detached' });
  }

  async signIn(name, password) {
    const form = this.page.locator('main.sign-in');
    await form.getByLabel('Password').fill(password);
    await form.getByLabel('Name', { exact: true }).fill(name);
    await this.button('Sign in').click();
    await this.button('Sign out').waitFor();
  }

  /** Checks that the page is accessible and no wider than the window. */
  async look(name) {
    const devtools = await this.page.context().newCDPSession(this.page);
    const { result } = await devtools.send('Runtime.evaluate', {
      expression: `${axe}; axe.run(document, { resultTypes: ['violations'] }).then(({ violations }) => JSON.stringify([
        ...violations.filter(({ impact }) => ['serious', 'critical'].includes(impact)).map(({ id, nodes }) => id + ' ' + nodes[0].html),
        ...document.documentElement.scrollWidth > innerWidth ? ['the page is wider than the window'] : []]))`,
      awaitPromise: true, returnByValue: true,
    });
    if (this.pictures) {
      mkdirSync(this.pictures, { recursive: true });
      await this.page.screenshot({ path: `${this.pictures}/${name}.png` });
    }
    if (result.value !== '[]') {
      fail(`${name} is hard to use: ${result.value}`);
    }
  }
}

/** Runs a script with a browser, and prints "done" or why it has failed. */
function run(script, options = []) {
  chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox', ...options] }).then(async (browser) => {
    await script(browser).catch(async (error) => {
      const texts = await Promise.all(browser.contexts().map((context) => context.pages()[0].locator('body').innerText()));
      fail(`${error.stack}\nThe page shows:\n${texts.at(-1)?.slice(0, 3000)}`);
    });
    await browser.close();
    console.log('done');
    process.exit(0);
  });
}

/** Returns a function that sends a request to a member as an application does, and expects it to succeed. */
const application = (base) => async (method, path, body) => {
  const response = await fetch(base + path, { method, body: body && JSON.stringify(body), headers: { 'content-type': 'application/json' } });
  const text = await response.text();
  if (!response.ok) {
    throw new Error(`${method} ${path}: ${response.status} ${text}`);
  }
};

module.exports = { User, application, run };
