// Uses the generated TypeScript client, and publishes what it has read.
import * as api from './index';

declare const process: { env: Record<string, string> };

async function main() {
  const config = new api.Configuration({ basePath: process.env.FAIRLEAD_URL, accessToken: process.env.FAIRLEAD_TOKEN });
  const registry = new api.InstanceRegistrationApi(config);
  const documents = new api.ConfigurationDocumentsApi(config);
  const instance = { service: 'typescript', id: 'a' };

  await registry.registerInstance({ ...instance, registration: { host: '127.0.0.1', port: 8080 } });
  await registry.sendHeartbeat(instance);
  await registry.sendHeartbeat({ ...instance, load: { connections: 2 } });
  const service = await new api.ServiceDiscoveryApi(config).listInstances({ service: 'typescript' });
  let seen = service.instances?.[0].host ?? '';
  for (const document of ['a.txt', 'a.yaml', 'a.json']) {
    seen += (await documents.getDocument({ document, label: 'canary' })).content;
  }
  await documents.publishDocument({ document: 'typescript', body: seen });
}

void main();
