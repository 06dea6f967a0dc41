// Sets up, tests and removes a webhook. Arguments: the member's address, and a folder for screenshots, if any.
const assert = require('node:assert/strict');
const { once } = require('node:events');
const { createServer } = require('node:http');
const { User, application, run } = require('./user.js');

const [base, pictures] = process.argv.slice(2);

run(async (browser) => {
  let status = 200;
  let last = '';
  const receiver = createServer((request, response) => {
    const parts = [];
    request.on('data', (part) => parts.push(part)).on('end', () => {
      last = Buffer.concat(parts).toString();
      response.writeHead(status).end();
    });
  }).listen(0, '127.0.0.1');
  await once(receiver, 'listening');
  const host = `127.0.0.1:${receiver.address().port}`;
  const user = await User.open(browser, `${base}/ui/#/webhooks?namespace=prod`, pictures);
  await user.button('Allow host').click();
  await user.confirm('Save', { Host: host });

  await user.button('Add webhook').click();
  await user.fill({ Name: 'deployments', URL: `http://${host}/hidden` });
  await user.dialog.getByLabel('Request closed').uncheck();
  await user.look('webhook-editor');
  await user.button('Save').click();
  assert.match(await user.dialog.getByLabel('Signing secret').inputValue(), /^whsec_/);
  await user.confirm('Close');
  await user.button('Test').click();
  await user.button('Send').click();
  await user.sees('The receiver acknowledged');
  await user.confirm('Close');

  status = 503;
  await application(base)('PUT', '/config/v1/documents/a%20b.json?namespace=prod', {});
  await user.row('deployments', 'Failing', 'HTTP status 503').waitFor();
  assert.doesNotMatch(await user.main.innerText(), /hidden|Request closed/);
  await user.look('webhooks');
  status = 200;
  await user.button('Edit').click();
  await user.confirm('Save');
  await user.row('deployments', 'Working').waitFor();

  await user.button('Disallow').click();
  await user.confirm('Disallow');
  await user.row('deployments', 'Blocked').waitFor();
  await user.button('Remove').click();
  await user.confirm('Remove');
  await user.sees('There are no webhooks.');

  await user.page.goto(JSON.parse(last).data.link);
  await user.page.getByRole('heading', { name: 'a b.json', level: 1 }).waitFor();
});
