// Uses the generated Go client, and publishes what it has read.
package main

import (
	"context"
	"net/http"
	"os"

	api "github.com/GIT_USER_ID/GIT_REPO_ID"
)

func check(_ *http.Response, err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, response *http.Response, err error) T {
	check(response, err)
	return value
}

func main() {
	config := api.NewConfiguration()
	config.Servers = api.ServerConfigurations{{URL: os.Getenv("FAIRLEAD_URL")}}
	client := api.NewAPIClient(config)
	ctx := context.WithValue(context.Background(), api.ContextAccessToken, os.Getenv("FAIRLEAD_TOKEN"))
	registry, documents := client.InstanceRegistrationAPI, client.ConfigurationDocumentsAPI

	must(registry.RegisterInstance(ctx, "go", "a").Registration(*api.NewRegistration("127.0.0.1")).Execute())
	check(registry.SendHeartbeat(ctx, "go", "a").Execute())
	check(registry.SendHeartbeat(ctx, "go", "a").Load(api.Load{Connections: api.PtrInt64(2)}).Execute())
	seen := must(client.ServiceDiscoveryAPI.ListInstances(ctx, "go").Execute()).Instances[0].GetHost()
	for _, name := range []string{"a.txt", "a.yaml", "a.json"} {
		seen += must(documents.GetDocument(ctx, name).Label("canary").Execute()).GetContent()
	}
	must(documents.PublishDocument(ctx, "go").Body(seen).Execute())
}
