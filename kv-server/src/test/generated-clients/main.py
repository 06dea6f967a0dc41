"""Uses the generated Python client, and publishes what it has read."""

import os

import openapi_client as api

client = api.ApiClient(api.Configuration(host=os.environ["FAIRLEAD_URL"], access_token=os.environ["FAIRLEAD_TOKEN"]))
registry = api.InstanceRegistrationApi(client)
documents = api.ConfigurationDocumentsApi(client)

registry.register_instance("python", "a", api.Registration(host="127.0.0.1", port=8080))
registry.send_heartbeat("python", "a")
registry.send_heartbeat("python", "a", load=api.Load(connections=2))
seen = api.ServiceDiscoveryApi(client).list_instances("python").instances[0].host
for name in ["a.txt", "a.yaml", "a.json"]:
    content = documents.get_document(name, label="canary").content
    assert documents.download_document(name, label="canary").decode() == content
    seen += content
documents.publish_document("python", seen)
