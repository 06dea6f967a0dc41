// The tasks that an administrator and a team's user both do. Each works on the `service` and the `document` of its user.
const assert = require('node:assert/strict');

async function replaceLine(user, name, line, text) {
  await user.page.getByRole('textbox', { name }).getByText(line).click();
  await user.page.keyboard.press('End');
  await user.page.keyboard.press('Shift+Home');
  await user.page.keyboard.insertText(text);
}

async function findCause(user, { failing }) {
  await user.chooseNamespace('prod');
  await user.go('Services');
  await user.look('services');
  await user.page.getByRole('button', { name: /^Degraded/ }).click();
  await user.row('Healthy').first().waitFor({ state: 'detached' });
  await user.link(failing).click();
  await user.sees('pool exhausted');
  await user.instance(`${failing}-0`, 'Check failing').waitFor();
  await user.look('service');
  await user.page.reload();
  assert.match(user.page.url(), /namespace=prod/);
}

async function drain(user, { service, address }) {
  await user.go('Services');
  await user.row('payments').first().waitFor();
  await user.page.getByRole('searchbox').fill(address);
  await user.row('payments').first().waitFor({ state: 'detached' });
  await user.link(service).click();
  await user.instance(address).waitFor();
  assert.equal(await user.page.getByLabel(`Select ${service}-0`).count(), 0);
  await user.page.getByRole('searchbox').fill('');
  const change = async (action, fields) => {
    await user.page.getByLabel(`Select ${service}-1`).check();
    await user.page.getByLabel(`Select ${service}-2`).check();
    await user.button(action).click();
    await user.sees('Namespace prod', user.dialog);
    await user.confirm(action, fields);
  };
  await change('Drain');
  await user.sees('6 of 8');
  await user.instance(`${service}-2`, 'Draining').waitFor();
  await change('Undrain');
  await user.sees('8 of 8');
  await change('Set weight', { Weight: '0.25' });
  await user.instance(`${service}-1`, '0.25').waitFor();
  await user.row(`${service}-2`, 'drain undone').first().waitFor();
}

async function publish(user, { document, read }) {
  await user.open('Configuration', document);
  await user.sees('••••');
  assert.doesNotMatch(await user.main.innerText(), /s3cret/);
  await replaceLine(user, document, 'pool-size', 'pool-size: [50');
  await user.page.getByRole('alert').filter({ hasText: /line \d+/ }).waitFor();
  await user.link('Keys', user.page.getByRole('navigation')).click();
  await user.sees('Discard unsaved changes?');
  await user.confirm('Cancel');
  await replaceLine(user, document, 'pool-size', 'pool-size: 50');
  await user.page.getByRole('alert').waitFor({ state: 'detached' });
  await user.button('Review and publish').click();
  await user.dialog.getByRole('row').filter({ hasText: 'pool-size: 30' }).filter({ hasText: 'pool-size: 50' }).waitFor();
  await user.sees('unchanged lines', user.dialog);
  await user.look('publish');
  await user.confirm('Publish to all clients in prod', { Comment: 'a larger pool' });
  assert.match(await read(document), /password: s3cret[^]*pool-size: 50/);

  await user.button('version 2').click();
  await user.confirm('Roll back for all clients in prod');
  await user.sees('rolled back to version 2');
  assert.match(await read(document), /pool-size: 20/);
}

async function releaseCanary(user, { document, read }) {
  await user.sees('pool-size: 20');
  await replaceLine(user, document, 'pool-size', 'pool-size: 90');
  await user.button('Review and publish').click();
  await user.page.getByLabel('Selected clients only').check();
  assert.ok(await user.button('Select the clients first').isDisabled());
  await user.confirm('Publish to clients with label blue in prod', { 'Client labels': 'blue', Comment: 'try a pool of 90' });
  assert.match(await read(document, { label: 'blue', client: 'blue-1' }), /pool-size: 90/);
  assert.match(await read(document, { client: 'stable-1' }), /pool-size: 20/);
  await user.sees('clients with label blue get version 6');
  await user.page.getByRole('listitem').filter({ hasText: 'blue-1' }).filter({ hasText: 'canary' }).waitFor();
  await user.look('document');
  await user.button('Review and promote').click();
  await user.confirm('Promote to all clients in prod');
  assert.match(await read(document), /pool-size: 90/);
}

async function copyDocuments(user, { document, read }) {
  await user.link('Compare').click();
  await user.page.getByLabel('From namespace').selectOption('test');
  await user.page.getByLabel('To namespace').selectOption('prod');
  await user.row('db-test', 'db-prod').last().waitFor();
  await user.button('Clone to prod').click();
  await user.sees('Documents that exist and differ: 1');
  await user.confirm('Clone to prod (1)', { 'If a document exists and differs': 'overwrite' });
  assert.match(await read(document), /db-test/);
  await user.open('Configuration', document);
  await user.sees('a larger pool'); // The clone has kept the history.

  await user.button('Delete').click();
  await user.confirm('Delete from prod');
  await user.sees('not published');
  await user.chooseNamespace('test');
  await user.go('Configuration');
  await user.button('Export').click();
  const download = user.page.waitForEvent('download');
  await user.confirm('Download');
  await user.button('Import').click();
  await user.dialog.getByLabel('ZIP file').setInputFiles(await (await download).path());
  await user.fill({ 'To namespace': 'prod', 'If a document exists and differs': 'skip' });
  await user.dialog.getByRole('row').filter({ hasText: document }).filter({ hasText: 'new' }).waitFor();
  await user.confirm('Import into prod (1)');
  assert.match(await read(document), /db-test/);

  await user.chooseNamespace('prod');
  await user.page.getByLabel('Search in the text').check();
  await user.page.getByRole('searchbox').fill('db-test');
  await user.row(document, 'db-test').waitFor();
}

async function findChanges(user, { service, document }) {
  await user.open('Services', service);
  await user.page.getByLabel('Select all').check();
  await user.button('Deregister').click();
  await user.sees('No instance of this service will be available.');
  await user.confirm('Deregister', { Reason: 'wrong deployment' });
  await user.go('Services');
  await user.row(service, 'No instances').waitFor();

  await user.chooseNamespace('All namespaces');
  await user.go('History');
  await user.row(service, 'prod', 'removed', 'wrong deployment').first().waitFor();
  await user.row(document, 'prod', 'deleted').waitFor();
  await user.look('history');
  await user.page.getByRole('button', { name: /^Documents/ }).click();
  await user.row('wrong deployment').first().waitFor({ state: 'detached' });
  await user.page.getByRole('searchbox').fill(`${document} rolled`);
  await user.row('rolled back to version 2').waitFor();
  await user.page.getByRole('slider').press('ArrowLeft');
  await user.page.getByRole('heading', { name: 'Documents', exact: true }).waitFor();
  await user.main.getByRole('listitem').filter({ hasText: document }).or(user.main.getByText(/^and \d+ more$/)).first().waitFor();
}

module.exports = { findCause, drain, publish, releaseCanary, copyDocuments, findChanges };
