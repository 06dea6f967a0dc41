// Lets half of a fleet miss its heartbeats. Arguments: the member's address, and a folder for screenshots, if any.
const { User, application, run } = require('./user.js');

const [base, pictures] = process.argv.slice(2);
const send = application(base);

const NUMBERS = Array.from({ length: 10 }, (_, i) => i + 1);

const register = (service, port, ttlSeconds) => Promise.all(NUMBERS.map((i) =>
  send('PUT', `/registry/v1/services/${service}/instances/${service}-${i}`, { host: `192.0.2.${i}`, port, ttlSeconds })));

run(async (browser) => {
  const admin = await User.open(browser, `${base}/`, pictures);
  const banner = admin.page.getByRole('status').filter({ hasText: 'Self-preservation is active' });
  await register('cart', 8080, 3600);
  await register('orders', 8081, 2);

  // Up to three may expire before the threshold is reached.
  await admin.sees(/([789]|10) of \d+ instances missed their heartbeats/, banner);
  await admin.look('self-preservation');
  for (const page of ['Configuration', 'Cluster', 'Services']) {
    await admin.go(page);
    await banner.waitFor();
  }
  await admin.row('orders', 'No live instances').waitFor();
  await admin.page.setViewportSize({ width: 390, height: 800 });
  await admin.look('phone-self-preservation');
  await admin.page.setViewportSize({ width: 1280, height: 800 });
  console.log('seeBanner');

  await register('orders', 8081, 3600);
  await banner.waitFor({ state: 'detached' });
  await admin.row('orders', '10 of 10').waitFor();
  console.log('resumeHeartbeats');

  await register('search', 8082, 2);
  await admin.button('End self-preservation', banner).click();
  await admin.look('end-self-preservation');
  await admin.confirm('End self-preservation');
  await banner.waitFor({ state: 'detached' });
  await admin.row('search', 'No instances').waitFor();
  await admin.row('cart', '10 of 10').waitFor();
  console.log('endSelfPreservation');
});
