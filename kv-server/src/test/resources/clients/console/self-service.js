// Root appoints an administrator, who sets up a team. Argument: the address of a new member.
const assert = require('node:assert/strict');
const { User, application, run } = require('./user.js');

const [base, pictures] = process.argv.slice(2);

run(async (browser) => {
  const send = (method, body) => application(base)('POST', `/v3/auth/${method}`, body);
  await send('user/add', { name: 'root', options: { no_password: true } });
  await send('user/grant', { user: 'root', role: 'root' });
  await send('user/add', { name: 'alice', password: 'alice' });
  await send('user/add', { name: 'bob', password: 'bob' });
  await send('role/add', { name: 'leads' });
  await send('role/add', { name: 'billing' });
  await send('user/grant', { user: 'alice', role: 'leads' });

  const user = await User.open(browser, `${base}/`, pictures);
  const act = async (button, action, fields, within) => {
    await user.button(button, within).click();
    await user.confirm(action, fields);
  };
  const createToken = async (fields) => {
    await user.button('New token').click();
    await user.fill(fields);
    await user.button('Create').click();
    await user.sees('flt_');
    await user.confirm('Close');
    await user.sees('no recorded use');
  };
  await user.go('Access');
  await act('Grant permission', 'Grant', { 'Resource type': 'namespace', Namespace: 'public', Permission: 'admin' }, user.row('leads'));
  await user.button('Enable authentication').click();
  await user.sees('root has no password');
  await user.confirm('Enable authentication');
  console.log('warned');

  await user.signIn('alice', 'alice');
  await user.sees('You administer');
  assert.doesNotMatch(await user.main.innerText(), /billing|bob|denied|New user/);
  await act('New role', 'Add', { Name: 'developers' });
  await act('Grant permission', 'Grant', { Name: 'orders', Permission: 'write' }, user.row('developers'));
  await act('Add a user to a role', 'Grant', { User: 'bob', Role: 'developers' });
  await act('Share with another role', 'Grant', { Role: 'billing', Name: 'orders' });
  await createToken({ Name: 'deploy', Permissions: 'Those of the role developers' });
  await user.row('deploy', 'created by alice').waitFor();
  await user.row('bob', 'local user', 'write service:public/DEFAULT_GROUP/orders').waitFor();
  await user.look('administrator');
  console.log('delegated');

  await user.button('Sign out').click();
  await user.signIn('bob', 'bob');
  await act('Change my password', 'Change password', { 'Current password': 'bob', 'New password': 'new', 'Repeat the password': 'new' });
  await send('authenticate', { name: 'bob', password: 'new' });
  await createToken({ Name: 'laptop' });
  await act('Revoke', 'Revoke', {}, user.row('laptop'));
  await user.sees('There are no API tokens.');
});
