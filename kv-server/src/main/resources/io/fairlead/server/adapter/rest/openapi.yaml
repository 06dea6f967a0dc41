# docs/reference/http-api.md is generated from this file: see HttpApiPageTest.
openapi: 3.0.3
info:
  title: Fairlead
  version: '1'
  description: >-
    The HTTP API of Fairlead's service registry, config center, cluster diagnostics and access control. Every
    member serves every endpoint on its client port. When authentication is enabled, send a user name and password with
    HTTP Basic authentication, or send an API token, or a token from `POST /v3/auth/authenticate`, as
    `Authorization: Bearer TOKEN`.
security:
  - {}
  - basic: []
  - bearer: []
tags:
  - name: Service discovery
    description: >-
      List services and look up their instances. By default a member responds from its own state, which can
      lag slightly behind the leader.
  - name: Instance registration
    description: Register instances, send heartbeats and deregister.
  - name: Operator overrides
    description: >-
      An override is a value that an operator sets. It takes precedence over the value that the instance reports,
      and stays when the instance registers again.
  - name: Registry events
    description: Read past changes of instances, or watch new ones. History goes back to the last compaction.
  - name: Self-preservation
    description: >-
      If many instances miss their heartbeats together, Fairlead assumes a network failure and suspends their
      expiry.
  - name: Atomic releases
    description: Change instances and configuration together.
  - name: Configuration documents
    description: Publish, read and watch configuration documents.
  - name: Environments
    description: Namespaces, and the export, import, cloning, comparison and search of their documents.
  - name: Document history
    description: Inspect, compare and restore earlier versions of a document.
  - name: Canary releases
    description: A canary (gray) release gives a new version of a document to selected clients only.
  - name: Change requests
    description: Drafts, their review, and namespaces that require approval by a second person.
  - name: Webhooks
    description: Send the events of a namespace to a URL. Requires an `admin` grant on it, and feature level 4.
  - name: Cluster diagnostics
    description: Inspect the members of the cluster.
  - name: Access control
    description: >-
      Manage grants, API tokens and anonymous roles. When authentication is enabled, this requires the `root` role,
      unless an endpoint says otherwise. Users and roles are created through the etcd API.
  - name: OpenAPI
    description: The machine-readable description of this API.
paths:
  /registry/v1/services:
    get:
      tags: [Service discovery]
      summary: List services
      operationId: listServices
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/q'
        - $ref: '#/components/parameters/revision'
        - $ref: '#/components/parameters/at'
        - $ref: '#/components/parameters/ago'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The services of the namespace, with their instance counts.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Services'
        '410':
          description: The requested point in time has been compacted.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/prometheus:
    get:
      tags: [Service discovery]
      summary: List Prometheus targets
      operationId: listPrometheusTargets
      description: >-
        Lists the instances that the caller may read, for Prometheus' `http_sd_configs`. The read is linearizable,
        so a member without a quorum returns an error, and Prometheus keeps its targets.
      parameters:
        - name: namespace
          in: query
          description: Lists only this namespace. It can be repeated. The default is all.
          schema:
            type: string
        - name: group
          in: query
          description: Lists only this group. It can be repeated. The default is all.
          schema:
            type: string
        - name: service
          in: query
          description: Lists only this service. It can be repeated. The default is all.
          schema:
            type: string
        - $ref: '#/components/parameters/available'
      responses:
        '200':
          description: The Prometheus target of each instance.
          content:
            application/json:
              schema:
                type: array
                items:
                  $ref: '#/components/schemas/TargetGroup'
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/services/{service}:
    parameters:
      - $ref: '#/components/parameters/serviceInPath'
    get:
      tags: [Service discovery]
      summary: List the instances of a service
      operationId: listInstances
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/available'
        - $ref: '#/components/parameters/revision'
        - $ref: '#/components/parameters/at'
        - $ref: '#/components/parameters/ago'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The instances. The list is empty if the service does not exist.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Service'
        '410':
          description: The requested point in time has been compacted.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/services/{service}/resolve:
    parameters:
      - $ref: '#/components/parameters/serviceInPath'
    get:
      tags: [Service discovery]
      summary: Select instances with load balancing
      operationId: resolveService
      description: >-
        Use this endpoint if the client does no load balancing itself. Each member keeps its own round-robin
        state.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/policy'
        - $ref: '#/components/parameters/zone'
        - $ref: '#/components/parameters/source'
        - $ref: '#/components/parameters/count'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The selected instances, best choice first. All of them are available.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Service'
        '404':
          description: The service does not exist.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '503':
          description: No instance of the service is available.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/services/{service}/watchers:
    parameters:
      - $ref: '#/components/parameters/serviceInPath'
    get:
      tags: [Service discovery]
      summary: List the watchers of a service
      operationId: listServiceWatchers
      description: >-
        Lists the connections that are notified when the service changes, at most 1000 per member. Clients
        that only poll are not listed. A user who may not write the service sees only its own connections, and an
        anonymous caller sees none.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
      responses:
        '200':
          description: The watchers of a service.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Watchers'
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/services/{service}/instances/{id}:
    parameters:
      - $ref: '#/components/parameters/serviceInPath'
      - $ref: '#/components/parameters/idInPath'
    get:
      tags: [Service discovery]
      summary: Get an instance
      operationId: getInstance
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/revision'
        - $ref: '#/components/parameters/at'
        - $ref: '#/components/parameters/ago'
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The instance.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Instance'
        '404':
          description: The instance is not registered.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '410':
          description: The requested point in time has been compacted.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
    put:
      tags: [Instance registration]
      summary: Register an instance
      operationId: registerInstance
      description: >-
        Registering again replaces the reported values and keeps the overrides. If the values are unchanged,
        nothing is written and the request counts as a heartbeat.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
      requestBody:
        required: true
        description: The address and other values of the instance.
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Registration'
      responses:
        '200':
          description: The registered instance.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Instance'
        '400':
          description: The body has an unknown field or an invalid value.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
    patch:
      tags: [Operator overrides]
      summary: Override weight, zone or metadata
      operationId: overrideInstance
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
      requestBody:
        required: true
        description: The overrides to set.
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Patch'
      responses:
        '200':
          description: The instance with the overrides applied.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Instance'
        '404':
          description: The instance is not registered.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Instance registration]
      summary: Deregister an instance
      operationId: deregisterInstance
      description: Removes the instance and its overrides, apart from a status that was set with `keep`.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/why'
      responses:
        '204':
          description: The instance was deregistered.
        '404':
          description: The instance is not registered.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/services/{service}/instances/{id}/heartbeat:
    parameters:
      - $ref: '#/components/parameters/serviceInPath'
      - $ref: '#/components/parameters/idInPath'
    post:
      tags: [Instance registration]
      summary: Send a heartbeat
      operationId: sendHeartbeat
      description: >-
        Renews the TTL of the instance. Send a heartbeat to any member after each third of `ttlSeconds`.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
      requestBody:
        description: Optional. The current load of the instance.
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Load'
      responses:
        '204':
          description: The TTL was renewed.
          headers:
            X-Fairlead-Registration:
              description: >-
                A digest of the registered values, without overrides. If it differs from the same header of the
                registration's response, another request has overwritten them: register again.
              schema:
                type: string
        '404':
          description: The instance is not registered and must register again.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/services/{service}/instances/{id}/checks/{check}/status:
    parameters:
      - $ref: '#/components/parameters/serviceInPath'
      - $ref: '#/components/parameters/idInPath'
      - $ref: '#/components/parameters/checkInPath'
    put:
      tags: [Instance registration]
      summary: Report the status of a check
      operationId: reportCheckStatus
      description: >-
        Sets the status of a check of the kind `ttl` or `none`, and restarts the time of a TTL check. A report
        that repeats the previous one writes nothing.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
      requestBody:
        description: The status.
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/CheckReport'
      responses:
        '204':
          description: The status was recorded.
        '404':
          description: The instance is not registered, or has no such check.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/services/{service}/instances/{id}/drain:
    parameters:
      - $ref: '#/components/parameters/serviceInPath'
      - $ref: '#/components/parameters/idInPath'
    post:
      tags: [Operator overrides]
      summary: Drain an instance
      operationId: drainInstance
      description: The instance stays registered but receives no new requests, even after it registers again.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/why'
      responses:
        '200':
          description: The drained instance.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Instance'
        '404':
          description: The instance is not registered.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Operator overrides]
      summary: Undo a drain
      operationId: undrainInstance
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
      responses:
        '200':
          description: The instance without the drain.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Instance'
        '404':
          description: The instance is not registered.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/hosts/{host}:
    parameters:
      - name: host
        in: path
        required: true
        description: An address, a Eureka host name, or the name of a node in Consul's catalog.
        schema:
          type: string
    get:
      tags: [Operator overrides]
      summary: List the instances on a host
      operationId: listHostInstances
      parameters:
        - name: namespace
          in: query
          description: 'Default: all namespaces.'
          schema:
            type: string
        - name: group
          in: query
          description: 'Default: all groups.'
          schema:
            type: string
        - $ref: '#/components/parameters/consistent'
      responses:
        '200':
          description: The instances that the caller may read.
          content: {application/json: {schema: {$ref: '#/components/schemas/HostInstances'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/services/{service}/dismiss:
    parameters:
      - $ref: '#/components/parameters/serviceInPath'
    post:
      tags: [Operator overrides]
      summary: Dismiss a retired service
      operationId: dismissService
      description: Removes a service without instances from the summary and the metrics of all members.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
      responses:
        '200':
          description: The service is no longer listed.
          content: {application/json: {schema: {$ref: '#/components/schemas/Dismissal'}}}
        '409':
          description: The service has instances, or the feature level is below 3.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/services/{service}/instances/{id}/overrides:
    parameters:
      - $ref: '#/components/parameters/serviceInPath'
      - $ref: '#/components/parameters/idInPath'
    delete:
      tags: [Operator overrides]
      summary: Remove overrides
      operationId: removeOverrides
      description: The values that the instance reports apply again.
      parameters:
        - name: field
          in: query
          description: 'The override to remove. Default: all overrides.'
          schema:
            type: string
            enum: [status, drain, weight, zone, metadata]
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
      responses:
        '200':
          description: The instance without the removed overrides.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Instance'
        '404':
          description: The instance is not registered.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/services/{service}/instances/{id}/status:
    parameters:
      - $ref: '#/components/parameters/serviceInPath'
      - $ref: '#/components/parameters/idInPath'
    put:
      tags: [Operator overrides]
      summary: Override the status
      operationId: overrideStatus
      description: >-
        For example, `OUT_OF_SERVICE` stops requests to the instance. The override applies while the instance
        reports `UP` or `OUT_OF_SERVICE`.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/value'
        - $ref: '#/components/parameters/why'
        - name: keep
          in: query
          description: Keeps `OUT_OF_SERVICE` if the instance deregisters and returns within `--registry-override-retention`.
          schema:
            type: boolean
      responses:
        '200':
          description: The instance with the status override.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Instance'
        '404':
          description: The instance is not registered.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Operator overrides]
      summary: Remove the status override
      operationId: removeStatusOverride
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
      responses:
        '200':
          description: The instance without the status override.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Instance'
        '204':
          description: The instance is not registered. Its kept status was removed.
        '404':
          description: The instance is not registered.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/summary:
    get:
      tags: [Service discovery]
      summary: Summarize the health of services
      operationId: summarizeServices
      description: >-
        With `group`, `state`, `sort`, `offset` or `limit`, the response is one page with totals, and `services`
        includes the lost services. Without them, it has all services and no totals.
        Uses this member's own data, so it needs no quorum.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/allNamespaces'
        - $ref: '#/components/parameters/serviceSearch'
        - $ref: '#/components/parameters/groupFilter'
        - $ref: '#/components/parameters/serviceState'
        - $ref: '#/components/parameters/serviceSort'
        - $ref: '#/components/parameters/offset'
        - $ref: '#/components/parameters/pageLimit'
      responses:
        '200':
          description: The health of the services.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RegistrySummary'
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/namespaces:
    get:
      tags: [Service discovery]
      summary: List the namespaces that have services
      operationId: listServiceNamespaces
      description: >-
        Uses this member's own data, so it needs no quorum.
      responses:
        '200':
          description: The namespaces that have services.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ServiceNamespaces'
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/events:
    get:
      tags: [Registry events]
      summary: List or watch registry events
      operationId: listRegistryEvents
      description: >-
        Returns a list by default. With `Accept: text/event-stream` the response is a stream of server-sent
        events, which starts at `from`, or now if `from` is omitted. A client that reconnects with its last
        event ID in the `Last-Event-ID` header misses no event.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/allNamespaces'
        - $ref: '#/components/parameters/eventGroup'
        - $ref: '#/components/parameters/service'
        - $ref: '#/components/parameters/from'
        - $ref: '#/components/parameters/limit'
      responses:
        '200':
          description: The list of events, or a stream in which the data of each event is an `Event`.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Events'
            text/event-stream:
              schema:
                type: string
        '410':
          description: >-
            The revision in `from` has been compacted. If `from` is a time, the events start at the oldest
            revision instead.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/diff:
    get:
      tags: [Registry events]
      summary: Compare the registry at two points in time
      operationId: diffRegistry
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/allNamespaces'
        - $ref: '#/components/parameters/eventGroup'
        - $ref: '#/components/parameters/service'
        - $ref: '#/components/parameters/from'
        - $ref: '#/components/parameters/to'
      responses:
        '200':
          description: The instances that were added, changed and removed.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Difference'
        '410':
          description: The requested point in time has been compacted.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/brake:
    get:
      tags: [Self-preservation]
      summary: Get the self-preservation state
      operationId: getSelfPreservation
      parameters:
        - name: namespace
          in: query
          description: Only this namespace. By default, all in which the caller may read a service.
          schema:
            type: string
      responses:
        '200':
          description: The current state.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Brake'
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Self-preservation]
      summary: End self-preservation
      operationId: endSelfPreservation
      description: The instances whose removal is due are then removed.
      parameters:
        - name: namespace
          in: query
          description: Only this namespace, which requires write permission on all its services. By default, all namespaces.
          schema:
            type: string
      responses:
        '204':
          description: The request was accepted. The leader ends self-preservation if it is active.
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/releases:
    post:
      tags: [Atomic releases]
      summary: Apply an atomic release
      operationId: applyRelease
      description: >-
        Sets overrides on instances and publishes documents at one revision. Either all changes are applied
        or none is.
      parameters:
        - $ref: '#/components/parameters/validate'
      requestBody:
        required: true
        description: The changes to apply.
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Release'
      responses:
        '200':
          description: All changes were applied.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Released'
        '404':
          description: An instance is not registered, or a document to delete does not exist. Nothing was changed.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '409':
          description: The current version of a document is not `known`. Nothing was changed.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '413':
          description: The release has more than 1000 changes or exceeds the request size limit.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/webhooks:
    parameters:
      - $ref: '#/components/parameters/requestNamespace'
    get:
      tags: [Webhooks]
      summary: List webhooks and allowed hosts
      operationId: listWebhooks
      responses:
        '200':
          description: The webhooks that the caller administers.
          content: {application/json: {schema: {$ref: '#/components/schemas/Webhooks'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/webhooks/{webhook}:
    parameters:
      - $ref: '#/components/parameters/webhook'
      - $ref: '#/components/parameters/namespace'
    put:
      tags: [Webhooks]
      summary: Create or change a webhook
      operationId: setWebhook
      description: Pending events stay, and are tried again at once.
      requestBody:
        required: true
        description: An absent field keeps its value.
        content: {application/json: {schema: {$ref: '#/components/schemas/WebhookSettings'}}}
      responses:
        '200':
          description: The webhook was changed.
          content: {application/json: {schema: {$ref: '#/components/schemas/Webhook'}}}
        '201':
          description: The webhook was created.
          content: {application/json: {schema: {$ref: '#/components/schemas/Webhook'}}}
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Webhooks]
      summary: Remove a webhook
      operationId: removeWebhook
      responses:
        '204':
          description: It was removed with its pending events.
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/webhooks/{webhook}/test:
    parameters:
      - $ref: '#/components/parameters/webhook'
      - $ref: '#/components/parameters/namespace'
    post:
      tags: [Webhooks]
      summary: Send a test event
      operationId: testWebhook
      description: This member sends `webhook.test` once, outside the queue.
      responses:
        '200':
          description: The result, also of a failed attempt.
          content: {application/json: {schema: {$ref: '#/components/schemas/WebhookTestResult'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/webhook-hosts/{host}:
    parameters:
      - $ref: '#/components/parameters/webhookHost'
    put:
      tags: [Webhooks]
      summary: Allow a host for webhooks
      operationId: allowWebhookHost
      description: Requires the `root` role.
      responses:
        '204':
          description: The host is allowed.
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Webhooks]
      summary: Remove an allowed host
      operationId: disallowWebhookHost
      description: Requires the `root` role.
      responses:
        '204':
          description: The entry was removed.
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/quotas:
    get:
      tags: [Environments]
      summary: List the usage and the quotas of namespaces
      operationId: listQuotas
      description: >-
        Lists the namespaces in which the caller may read something. Needs feature level 3.
      parameters:
        - $ref: '#/components/parameters/requestNamespace'
      responses:
        '200':
          description: The usage and the quotas.
          content: {application/json: {schema: {$ref: '#/components/schemas/Quotas'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/quotas/{namespace}:
    parameters:
      - $ref: '#/components/parameters/namespaceInPath'
    put:
      tags: [Environments]
      summary: Set quotas of a namespace
      operationId: setQuota
      description: >-
        Requires the `root` role. Writes that exceed a quota then get status 507.
      requestBody:
        required: true
        description: An absent field keeps its quota, and -1 removes it.
        content: {application/json: {schema: {$ref: '#/components/schemas/QuotaAmounts'}}}
      responses:
        '200':
          description: The usage and the quotas.
          content: {application/json: {schema: {$ref: '#/components/schemas/Quota'}}}
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Environments]
      summary: Remove all quotas of a namespace
      operationId: removeQuota
      description: >-
        Requires the `root` role. The status is 404 if the namespace has no quota.
      responses:
        '200':
          description: The usage and the quotas.
          content: {application/json: {schema: {$ref: '#/components/schemas/Quota'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/protection:
    get:
      tags: [Change requests]
      summary: Check whether a namespace is protected
      operationId: getProtection
      description: >-
        Any user may read this.
      parameters:
        - $ref: '#/components/parameters/namespace'
      responses:
        '200':
          description: The setting.
          content: {application/json: {schema: {$ref: '#/components/schemas/Protection'}}}
        default:
          $ref: '#/components/responses/Problem'
    put:
      tags: [Change requests]
      summary: Require approval in a namespace
      operationId: protectNamespace
      description: >-
        Requires the `root` role. Other writes than approved change requests then get status 403.
      parameters:
        - $ref: '#/components/parameters/namespace'
      responses:
        '200':
          description: The setting.
          content: {application/json: {schema: {$ref: '#/components/schemas/Protection'}}}
        '409':
          description: Authentication is disabled, a member runs an earlier release, or a document has a lease.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Change requests]
      summary: Stop requiring approval
      operationId: unprotectNamespace
      description: >-
        Requires the `root` role.
      parameters:
        - $ref: '#/components/parameters/namespace'
      responses:
        '200':
          description: The setting.
          content: {application/json: {schema: {$ref: '#/components/schemas/Protection'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/pending-reviews:
    get:
      tags: [Change requests]
      summary: Find the change requests that wait for the caller
      operationId: listPendingReviews
      description: >-
        Examines the newest 1,000 open requests that the caller may read.
      parameters:
        - $ref: '#/components/parameters/requestNamespace'
      responses:
        '200':
          description: Their IDs, newest first.
          content: {application/json: {schema: {$ref: '#/components/schemas/PendingReviews'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/change-requests:
    get:
      tags: [Change requests]
      summary: List change requests
      operationId: listChangeRequests
      description: >-
        Lists the requests that the caller may read, newest first, without their texts.
      parameters:
        - $ref: '#/components/parameters/requestNamespace'
        - $ref: '#/components/parameters/requestState'
        - $ref: '#/components/parameters/requestLimit'
        - $ref: '#/components/parameters/requestBefore'
      responses:
        '200':
          description: One page.
          content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequests'}}}
        default:
          $ref: '#/components/responses/Problem'
    post:
      tags: [Change requests]
      summary: Create a change request
      operationId: createChangeRequest
      description: >-
        Stores a draft of one or more documents. Changes without effect are left out.
      parameters:
        - $ref: '#/components/parameters/validate'
      requestBody:
        required: true
        description: The changes to store.
        content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequestDraft'}}}
      responses:
        '200':
          description: The author's open request with the same changes.
          content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequest'}}}
        '201':
          description: The new request.
          content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequest'}}}
        '409':
          description: A base is not the current version, or the author has too many open requests.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/change-requests/{request}:
    get:
      tags: [Change requests]
      summary: Read a change request
      operationId: getChangeRequest
      description: >-
        Requires read permission on all its documents.
      parameters:
        - $ref: '#/components/parameters/requestInPath'
      responses:
        '200':
          description: The change request.
          content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequest'}}}
        default:
          $ref: '#/components/responses/Problem'
    put:
      tags: [Change requests]
      summary: Edit a change request
      operationId: editChangeRequest
      description: >-
        Voids the approval. The caller can no longer approve the request.
      parameters:
        - $ref: '#/components/parameters/requestInPath'
        - $ref: '#/components/parameters/validate'
      requestBody:
        required: true
        description: The parts of a change request to replace.
        content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequestEdit'}}}
      responses:
        '200':
          description: The change request.
          content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequest'}}}
        '409':
          description: The request is at another revision, or is no longer open.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/change-requests/{request}/rebase:
    post:
      tags: [Change requests]
      summary: Merge later publications into a change request
      operationId: rebaseChangeRequest
      description: >-
        This counts as an edit. Overlapping changes get status 409.
      parameters:
        - $ref: '#/components/parameters/requestInPath'
      requestBody:
        required: true
        description: The revision to merge.
        content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequestRebase'}}}
      responses:
        '200':
          description: The change request.
          content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequest'}}}
        '409':
          description: The request is at another revision, or is no longer open.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/change-requests/{request}/approve:
    post:
      tags: [Change requests]
      summary: Approve a change request
      operationId: approveChangeRequest
      description: >-
        Requires write permission on all its documents, and an `approve` grant where any role has one.
      parameters:
        - $ref: '#/components/parameters/requestInPath'
      requestBody:
        required: true
        description: The revision that was reviewed.
        content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequestDecision'}}}
      responses:
        '200':
          description: The change request.
          content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequest'}}}
        '403':
          description: The caller has edited the request, or is not a user.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '409':
          description: The request is at another revision, or is no longer open.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/change-requests/{request}/publish:
    post:
      tags: [Change requests]
      summary: Publish a change request
      operationId: publishChangeRequest
      description: >-
        Makes all changes at one revision, or none. A stale request gets status 409.
      parameters:
        - $ref: '#/components/parameters/requestInPath'
      requestBody:
        required: true
        description: The revision to publish.
        content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequestPublication'}}}
      responses:
        '200':
          description: The change request.
          content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequest'}}}
        '403':
          description: The namespace is protected and the request is not approved.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '409':
          description: The request is at another revision, or is no longer open.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/change-requests/{request}/close:
    post:
      tags: [Change requests]
      summary: Reject or withdraw a change request
      operationId: closeChangeRequest
      description: >-
        Publishes nothing.
      parameters:
        - $ref: '#/components/parameters/requestInPath'
      requestBody:
        required: true
        description: The revision that was reviewed.
        content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequestDecision'}}}
      responses:
        '200':
          description: The change request.
          content: {application/json: {schema: {$ref: '#/components/schemas/ChangeRequest'}}}
        '409':
          description: The request is at another revision, or is no longer open.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/subscribe:
    post:
      tags: [Service discovery]
      summary: Follow services and documents in one stream
      operationId: subscribe
      description: >-
        Sends the current state of the named services and documents, and then their changes. A client collects the
        events and applies them at each `commit`, so it never sees a part of an atomic release. The request needs
        a quorum, and the stream ends when the member has been without one for 3 seconds.
      parameters:
        - name: client
          in: query
          description: 'The client name for canary releases. Default: the client''s IP address.'
          schema:
            type: string
        - name: label
          in: query
          description: A label for canary releases. It can be repeated.
          schema:
            type: string
      requestBody:
        required: true
        description: What to follow.
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Subscription'
      responses:
        '200':
          description: >-
            A stream of the server-sent events `service`, `instance`, `document`, `refused`, `commit` and `error`.
          content:
            text/event-stream:
              schema:
                type: string
        '413':
          description: The request names more than 1000 services and documents, or the documents exceed 8 MiB.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /registry/v1/openapi.json:
    get:
      tags: [OpenAPI]
      summary: Get the OpenAPI description
      operationId: getApiDescription
      description: This endpoint requires no authentication.
      responses:
        '200':
          description: The OpenAPI 3.0 description of this API.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: true
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/events:
    get:
      tags: [Configuration documents]
      summary: Watch a namespace or group
      operationId: watchDocuments
      description: >-
        Each change is an event whose data is a `Document` without content. Event IDs are revisions, so a
        client that reconnects with its last ID misses no change. The first event is `ready`. The event `reset`
        means that the requested changes have been compacted, and that the client must read the documents
        again. The event `end` reports the error that ends the stream.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/groupFilter'
        - $ref: '#/components/parameters/after'
      responses:
        '200':
          description: A stream of server-sent events.
          content:
            text/event-stream:
              schema:
                type: string
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/summary:
    get:
      tags: [Configuration documents]
      summary: List published and deleted documents by page
      operationId: summarizeDocuments
      description: >-
        `q` searches groups, names, descriptions and tags. A deleted document is listed with the last entry of its
        history. To restore it, roll it back.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/allNamespaces'
        - $ref: '#/components/parameters/groupFilter'
        - $ref: '#/components/parameters/words'
        - $ref: '#/components/parameters/documentState'
        - $ref: '#/components/parameters/documentSort'
        - $ref: '#/components/parameters/offset'
        - $ref: '#/components/parameters/pageLimit'
        - $ref: '#/components/parameters/stale'
      responses:
        '200':
          description: One page of the list.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DocumentPage'
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/changes:
    get:
      tags: [Configuration documents]
      summary: List recent changes of documents
      operationId: listDocumentChanges
      description: >-
        Needs `from`.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/allNamespaces'
        - $ref: '#/components/parameters/from'
        - $ref: '#/components/parameters/limit'
      responses:
        '200':
          description: Recent changes of documents.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DocumentChanges'
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents:
    get:
      tags: [Configuration documents]
      summary: List documents
      operationId: listDocuments
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/groupFilter'
        - $ref: '#/components/parameters/revision'
        - $ref: '#/components/parameters/stale'
      responses:
        '200':
          description: The documents of the namespace or group.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Documents'
        '410':
          description: The requested point in time has been compacted.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents/{document}:
    parameters:
      - $ref: '#/components/parameters/documentInPath'
    get:
      tags: [Configuration documents]
      summary: Read a document
      operationId: downloadDocument
      description: >-
        Returns the canary release if it selects this client, and otherwise the current version. With `known`
        and `wait`, the request is a long poll that returns as soon as the client has a different version
        to read.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/known'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/format'
        - $ref: '#/components/parameters/client'
        - $ref: '#/components/parameters/label'
        - $ref: '#/components/parameters/stale'
      responses:
        '200':
          description: >-
            The content, with the media type of its format and the version number in the `ETag` header. With
            `format=json`, a `Document` with both the current version and the canary release.
          content:
            '*/*':
              schema:
                type: string
                format: binary
        '304':
          description: The version is still `known`. Not used with `format=json`.
        '404':
          description: The document does not exist.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
    put:
      tags: [Configuration documents]
      summary: Publish a document
      operationId: publishDocument
      description: >-
        Validates the syntax and publishes a new version. If content and format are unchanged, nothing is
        written. An active canary release stays active.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/type'
        - $ref: '#/components/parameters/validate'
        - $ref: '#/components/parameters/comment'
        - $ref: '#/components/parameters/description'
        - $ref: '#/components/parameters/tags'
        - $ref: '#/components/parameters/application'
        - $ref: '#/components/parameters/expected'
        - $ref: '#/components/parameters/knownCanary'
      requestBody:
        required: true
        description: >-
          The content of the file. The charset is taken from a byte order mark or the `Content-Type` header,
          or else it is detected.
        content:
          text/plain:
            schema:
              type: string
      responses:
        '200':
          description: The published version.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Document'
        '400':
          description: A parameter or the content is invalid. A syntax error is reported with its line and
            column.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '409':
          description: The current version is not `known`. Nothing was changed.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '413':
          description: >-
            The document is too large. The limit is 2.5 MiB by default.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Configuration documents]
      summary: Delete a document
      operationId: deleteDocument
      description: The history is kept, so a rollback can restore the document.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/comment'
        - $ref: '#/components/parameters/expected'
        - $ref: '#/components/parameters/knownCanary'
      responses:
        '200':
          description: The version that records the deletion.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Document'
        '404':
          description: The document does not exist.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '409':
          description: The current version is not `known`. Nothing was changed.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents/{document}/content:
    parameters:
      - $ref: '#/components/parameters/documentInPath'
    get:
      tags: [Configuration documents]
      summary: Read a document with its version
      operationId: getDocument
      description: >-
        Selects the version and waits like `GET /config/v1/documents/{document}`. The response has the same form for
        every format, which suits generated clients.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/known'
        - $ref: '#/components/parameters/wait'
        - $ref: '#/components/parameters/client'
        - $ref: '#/components/parameters/label'
        - $ref: '#/components/parameters/stale'
      responses:
        '200':
          description: This client's version with its `content`, even if it is still `known`.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Document'
        '404':
          description: The document does not exist.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents/{document}/events:
    parameters:
      - $ref: '#/components/parameters/documentInPath'
    get:
      tags: [Configuration documents]
      summary: Watch a document
      operationId: watchDocument
      description: The events are the same as for `GET /config/v1/events`.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/after'
      responses:
        '200':
          description: A stream of server-sent events.
          content:
            text/event-stream:
              schema:
                type: string
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents/{document}/history:
    parameters:
      - $ref: '#/components/parameters/documentInPath'
    get:
      tags: [Document history]
      summary: List the versions of a document
      operationId: listVersions
      description: The history keeps at most the last 100 versions, even after the document is deleted.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/stale'
      responses:
        '200':
          description: The versions, with the time, author and comment of each.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/History'
        '404':
          description: The document has no history.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents/{document}/history/{version}:
    parameters:
      - $ref: '#/components/parameters/documentInPath'
      - $ref: '#/components/parameters/versionInPath'
    get:
      tags: [Document history]
      summary: Read a version
      operationId: downloadVersion
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/format'
        - $ref: '#/components/parameters/stale'
      responses:
        '200':
          description: >-
            The content of the version. The response is a `Version` with `format=json`, or if the version has no
            content.
          content:
            '*/*':
              schema:
                type: string
                format: binary
        '404':
          description: The version is not in the history.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents/{document}/clients:
    parameters:
      - $ref: '#/components/parameters/documentInPath'
    get:
      tags: [Configuration documents]
      summary: List the clients of a document by page
      operationId: summarizeDocumentClients
      description: >-
        Lists each client once, the outdated ones first. `q` searches names and addresses.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/words'
        - $ref: '#/components/parameters/clientState'
        - $ref: '#/components/parameters/offset'
        - $ref: '#/components/parameters/pageLimit'
        - $ref: '#/components/parameters/stale'
      responses:
        '200':
          description: One page of the list.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ClientPage'
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents/{document}/readers:
    parameters:
      - $ref: '#/components/parameters/documentInPath'
    get:
      tags: [Configuration documents]
      summary: List the clients of a document
      operationId: listDocumentClients
      description: >-
        Shows which version each client last received, and which connections watch the document. Each member
        reports at most 1000 readers and 1000 watchers. A user who may not write the document sees only its own
        watchers, and an anonymous caller sees nothing.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
      responses:
        '200':
          description: The clients of a document.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DocumentClients'
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents/{document}/diff:
    parameters:
      - $ref: '#/components/parameters/documentInPath'
    get:
      tags: [Document history]
      summary: Compare two versions
      operationId: diffVersions
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/fromVersion'
        - $ref: '#/components/parameters/toVersion'
        - $ref: '#/components/parameters/stale'
      responses:
        '200':
          description: The differences in unified diff format (`diff -u`).
          content:
            text/x-diff:
              schema:
                type: string
        '404':
          description: A version is not in the history, or there is no earlier published version.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents/{document}/validate:
    parameters:
      - $ref: '#/components/parameters/documentInPath'
    post:
      tags: [Configuration documents]
      summary: Check the syntax of a text
      operationId: validateDocument
      description: >-
        Stores nothing.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/type'
      requestBody:
        required: true
        description: The text.
        content:
          text/plain:
            schema:
              type: string
      responses:
        '200':
          description: The result of a syntax check.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Validation'
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents/{document}/merge:
    parameters:
      - $ref: '#/components/parameters/documentInPath'
    post:
      tags: [Document history]
      summary: Merge a text with later changes
      operationId: mergeDocument
      description: Stores nothing. Publish a clean result with the versions in the response as conditions.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/type'
        - name: from
          in: query
          required: true
          description: The published or canary version that the text started from, or 0 for a new document.
          schema: {type: integer, format: int64}
        - name: canary
          in: query
          description: Also merges the changes of the active canary release.
          schema: {type: boolean}
      requestBody:
        required: true
        description: The edited text.
        content: {text/plain: {schema: {type: string}}}
      responses:
        '200':
          description: The merged text, or its conflicts.
          content: {application/json: {schema: {$ref: '#/components/schemas/Merge'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents/{document}/rollback:
    parameters:
      - $ref: '#/components/parameters/documentInPath'
    post:
      tags: [Document history]
      summary: Roll back to a version
      operationId: rollBackDocument
      description: >-
        Publishes the content of an earlier version as a new version. This also restores a deleted document.
        An active canary release stays active, and the response then has `gray` and `warning`.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/rollbackVersion'
        - $ref: '#/components/parameters/comment'
        - $ref: '#/components/parameters/expected'
        - $ref: '#/components/parameters/knownCanary'
      responses:
        '200':
          description: The published version.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Document'
        '400':
          description: '`to` is missing, or that version has no content.'
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '404':
          description: The version is not in the history.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '409':
          description: The current version is not `known`. Nothing was changed.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents/{document}/gray:
    parameters:
      - $ref: '#/components/parameters/documentInPath'
    put:
      tags: [Canary releases]
      summary: Start or update a canary release
      operationId: publishCanary
      description: >-
        At least one of `label`, `address` and `percent` is required. A client receives the canary release
        if it matches any of them.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/type'
        - $ref: '#/components/parameters/validate'
        - $ref: '#/components/parameters/comment'
        - $ref: '#/components/parameters/grayLabel'
        - $ref: '#/components/parameters/address'
        - $ref: '#/components/parameters/percent'
        - $ref: '#/components/parameters/expectedGray'
        - $ref: '#/components/parameters/base'
      requestBody:
        required: true
        description: >-
          The content of the file. The charset is taken from a byte order mark or the `Content-Type` header,
          or else it is detected.
        content:
          text/plain:
            schema:
              type: string
      responses:
        '200':
          description: The version of the canary release.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Document'
        '400':
          description: A parameter or the content is invalid. A syntax error is reported with its line and
            column.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '404':
          description: The document does not exist. Publish it first.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '409':
          description: The version of the canary release is not `known`, or the published one conflicts with it. Nothing was changed.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Canary releases]
      summary: Withdraw a canary release
      operationId: withdrawCanary
      description: All clients receive the current version again.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/comment'
        - $ref: '#/components/parameters/expectedGray'
        - $ref: '#/components/parameters/base'
      responses:
        '200':
          description: The version that records the withdrawal.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Document'
        '404':
          description: The document does not exist or has no canary release.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '409':
          description: The version of the canary release is not `known`, or the published one conflicts with it. Nothing was changed.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents/{document}/gray/promote:
    parameters:
      - $ref: '#/components/parameters/documentInPath'
    get:
      tags: [Canary releases]
      summary: Preview a promotion
      operationId: previewPromotion
      description: Returns the text that a promotion would publish.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
      responses:
        '200':
          description: The merged text, or its conflicts.
          content: {application/json: {schema: {$ref: '#/components/schemas/Merge'}}}
        default:
          $ref: '#/components/responses/Problem'
    post:
      tags: [Canary releases]
      summary: Promote a canary release
      operationId: promoteCanary
      description: Merges later publications into the canary release, publishes it to all clients, and ends it.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/comment'
        - $ref: '#/components/parameters/expectedGray'
        - $ref: '#/components/parameters/base'
      responses:
        '200':
          description: The published version.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Document'
        '404':
          description: The document does not exist or has no canary release.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '409':
          description: The version of the canary release is not `known`, or the published one conflicts with it. Nothing was changed.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/namespaces:
    get:
      tags: [Environments]
      summary: List namespaces
      operationId: listNamespaces
      parameters:
        - $ref: '#/components/parameters/details'
      responses:
        '200':
          description: The namespaces that have a description, or have or had documents and were not deleted.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Namespaces'
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/namespaces/{namespace}:
    parameters:
      - $ref: '#/components/parameters/namespaceInPath'
    get:
      tags: [Environments]
      summary: Read a namespace
      operationId: getNamespace
      responses:
        '200':
          description: >-
            The namespace.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Namespace'
        default:
          $ref: '#/components/responses/Problem'
    put:
      tags: [Environments]
      summary: Describe a namespace
      operationId: updateNamespace
      description: >-
        Creates the namespace if necessary. A parameter that is left out keeps its value.
      parameters:
        - $ref: '#/components/parameters/displayName'
        - $ref: '#/components/parameters/description'
      responses:
        '200':
          description: >-
            The namespace.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Namespace'
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Environments]
      summary: Delete a namespace
      operationId: deleteNamespace
      description: >-
        Deletes its description and its documents, and keeps their history.
      parameters:
        - $ref: '#/components/parameters/apply'
        - $ref: '#/components/parameters/plan'
        - $ref: '#/components/parameters/comment'
      responses:
        '200':
          description: What was deleted, or would be.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/NamespaceDeletion'
        '409':
          description: Nothing was deleted, because documents have changed since the preview.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/export:
    get:
      tags: [Environments]
      summary: Export documents
      operationId: exportDocuments
      description: >-
        Returns the current versions at one revision. Status 404 if there are none.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/groupFilter'
        - $ref: '#/components/parameters/archiveFormat'
      responses:
        '200':
          description: >-
            A ZIP file in the format of Nacos.
          content:
            application/zip:
              schema:
                type: string
                format: binary
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/import:
    post:
      tags: [Environments]
      summary: Import documents
      operationId: importDocuments
      description: >-
        Publishes the documents of an archive as new versions.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/groupFilter'
        - $ref: '#/components/parameters/conflictPolicy'
        - $ref: '#/components/parameters/apply'
        - $ref: '#/components/parameters/plan'
        - $ref: '#/components/parameters/comment'
        - $ref: '#/components/parameters/showDiff'
        - $ref: '#/components/parameters/listChanges'
        - $ref: '#/components/parameters/targetBase'
      requestBody:
        required: true
        description: A ZIP file that Fairlead or Nacos exported.
        content:
          application/zip:
            schema:
              type: string
              format: binary
      responses:
        '200':
          description: >-
            What was done, or would be.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Transfer'
        '409':
          description: Nothing was written, because of a conflict or because documents have changed since the preview.
          content: {application/json: {schema: {$ref: '#/components/schemas/Transfer'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/clone:
    post:
      tags: [Environments]
      summary: Clone documents
      operationId: cloneDocuments
      description: >-
        Publishes documents as new versions in another namespace or group.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/groupFilter'
        - $ref: '#/components/parameters/toNamespace'
        - $ref: '#/components/parameters/toGroup'
        - $ref: '#/components/parameters/documentFilter'
        - $ref: '#/components/parameters/conflictPolicy'
        - $ref: '#/components/parameters/apply'
        - $ref: '#/components/parameters/plan'
        - $ref: '#/components/parameters/comment'
        - $ref: '#/components/parameters/showDiff'
        - $ref: '#/components/parameters/listChanges'
        - $ref: '#/components/parameters/targetBase'
      responses:
        '200':
          description: >-
            What was done, or would be.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Transfer'
        '409':
          description: Nothing was written, because of a conflict or because documents have changed since the preview.
          content: {application/json: {schema: {$ref: '#/components/schemas/Transfer'}}}
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/compare:
    get:
      tags: [Environments]
      summary: Compare two namespaces or groups
      operationId: compareNamespaces
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/groupFilter'
        - $ref: '#/components/parameters/toNamespace'
        - $ref: '#/components/parameters/toGroup'
      responses:
        '200':
          description: The differences between two namespaces or groups.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Comparison'
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/documents/{document}/compare:
    parameters:
      - $ref: '#/components/parameters/documentInPath'
    get:
      tags: [Environments]
      summary: Compare a document with its copy
      operationId: compareDocument
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/group'
        - $ref: '#/components/parameters/toNamespace'
        - $ref: '#/components/parameters/toGroup'
        - $ref: '#/components/parameters/mask'
      responses:
        '200':
          description: >-
            The unified diff from the target to the source, which is what a clone would change.
          content:
            text/x-diff:
              schema:
                type: string
        default:
          $ref: '#/components/responses/Problem'
  /config/v1/search:
    get:
      tags: [Environments]
      summary: Search documents
      operationId: searchDocuments
      description: >-
        Needs `text`, `tags` or both.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/groupFilter'
        - $ref: '#/components/parameters/allNamespaces'
        - $ref: '#/components/parameters/searchText'
        - $ref: '#/components/parameters/tagFilter'
      responses:
        '200':
          description: The documents that match a search.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/SearchResult'
        default:
          $ref: '#/components/responses/Problem'
  /cluster/v1/members:
    get:
      tags: [Cluster diagnostics]
      summary: Get the status of all members
      operationId: listMembers
      parameters:
        - $ref: '#/components/parameters/stale'
      responses:
        '200':
          description: The leader, lag and disk usage that each member reports.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Members'
        default:
          $ref: '#/components/responses/Problem'
  /cluster/v1/explain:
    get:
      tags: [Cluster diagnostics]
      summary: Diagnose the cluster
      operationId: diagnoseCluster
      description: >-
        Reports what `kvctl explain` does, as this member sees it.
      parameters:
        - $ref: '#/components/parameters/stale'
      responses:
        '200':
          description: The problems of the cluster.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Diagnosis'
        default:
          $ref: '#/components/responses/Problem'
  /cluster/v1/new-member:
    get:
      tags: [Cluster diagnostics]
      summary: Check whether a member can be added
      operationId: checkNewMember
      description: >-
        Changes nothing, and needs the `root` role. The status is 400 for an unusable URL, and 409 if too few
        members are running.
      parameters:
        - $ref: '#/components/parameters/peerURLs'
        - $ref: '#/components/parameters/replaces'
      responses:
        '204':
          description: >-
            The member can be added.
        default:
          $ref: '#/components/responses/Problem'
  /cluster/v1/hour:
    get:
      tags: [Cluster diagnostics]
      summary: Get the statistics of the last hour
      operationId: getStatistics
      description: Each member takes a sample every 5 seconds and keeps the last hour in memory.
      parameters:
        - $ref: '#/components/parameters/afterSecond'
        - $ref: '#/components/parameters/stale'
      responses:
        '200':
          description: The write rate, disk sync times, apply lag and store size of each member.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Samples'
        default:
          $ref: '#/components/responses/Problem'
  /cluster/v1/slow-calls:
    get:
      tags: [Cluster diagnostics]
      summary: List slow requests
      operationId: listSlowCalls
      description: >-
        Lists the recent slow requests of all members. A user without the `root` role sees only its own
        requests, and an anonymous caller sees none.
      parameters:
        - $ref: '#/components/parameters/stale'
      responses:
        '200':
          description: Recent slow requests.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/SlowCalls'
        default:
          $ref: '#/components/responses/Problem'
  /cluster/v1/history:
    get:
      tags: [Cluster diagnostics]
      summary: Search the changes of instances and documents
      operationId: searchHistory
      description: >-
        Lists the newest changes first. Needs `from`, and no quorum. `q` searches names, reasons and authors. Send the
        `revision` of the first page with the later ones, so that new changes do not shift them.
      parameters:
        - $ref: '#/components/parameters/namespace'
        - $ref: '#/components/parameters/allNamespaces'
        - $ref: '#/components/parameters/groupFilter'
        - $ref: '#/components/parameters/service'
        - $ref: '#/components/parameters/from'
        - $ref: '#/components/parameters/revision'
        - $ref: '#/components/parameters/words'
        - $ref: '#/components/parameters/historyType'
        - $ref: '#/components/parameters/historyKind'
        - $ref: '#/components/parameters/offset'
        - $ref: '#/components/parameters/pageLimit'
      responses:
        '200':
          description: One page of the list.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/HistoryPage'
        default:
          $ref: '#/components/responses/Problem'
  /cluster/v1/times:
    get:
      tags: [Cluster diagnostics]
      summary: Convert between times and revisions
      operationId: convertTimes
      description: >-
        Returns the revision that was current at a time or, with `revisions`, the time of each revision.
      parameters:
        - name: at
          in: query
          description: 'The time, in Unix milliseconds. Default: now.'
          schema:
            type: integer
            format: int64
        - name: revisions
          in: query
          description: Up to 100 revisions, separated by commas.
          schema:
            type: string
      responses:
        '200':
          description: The revision at a time, or the times of revisions.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Times'
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/self:
    get:
      tags: [Access control]
      summary: Get the identity of the caller
      operationId: getIdentity
      description: >-
        Every caller may request this, also with an API token or an anonymous role.
      parameters:
        - $ref: '#/components/parameters/stale'
      responses:
        '200':
          description: >-
            The user, its roles and the keys that it may read.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Identity'
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/self/password:
    put:
      tags: [Access control]
      summary: Change the caller's password
      operationId: changePassword
      description: Ends the sign-ins and login tokens of the old password. API tokens stay valid.
      requestBody:
        required: true
        description: The current and the new password.
        content: {application/json: {schema: {$ref: '#/components/schemas/PasswordChange'}}}
      responses:
        '204':
          description: The password was changed.
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/self/token:
    delete:
      tags: [Access control]
      summary: Revoke the API token of this request
      operationId: revokeOwnToken
      responses:
        '204':
          description: The token was revoked.
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/roles/{role}/grants:
    parameters:
      - name: role
        in: path
        required: true
        description: >-
          The role name.
        schema:
          type: string
    get:
      tags: [Access control]
      summary: List the grants of a role
      operationId: listGrants
      description: >-
        The caller must have or manage this role. Of other roles, administrators see the grants in their namespaces.
      responses:
        '200':
          description: >-
            The grants, and all other permissions of the role.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RoleGrants'
        '404':
          description: >-
            The role does not exist.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
    post:
      tags: [Access control]
      summary: Grant a resource to a role
      operationId: addGrant
      description: >-
        Replaces an earlier grant of the same resource, so the request is safe to repeat.
      requestBody:
        required: true
        description: The resource and the access to allow.
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Grant'
      responses:
        '200':
          description: >-
            The grant, with its defaults filled in.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Grant'
        '404':
          description: >-
            The role does not exist.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Access control]
      summary: Revoke a grant
      operationId: revokeGrant
      description: >-
        Name the resource exactly as it was granted. Other grants that overlap it stay in effect.
      parameters:
        - name: type
          in: query
          required: true
          description: >-
            The type of resource.
          schema:
            $ref: '#/components/schemas/ResourceType'
        - name: name
          in: query
          required: true
          description: >-
            The name of the resource.
          schema:
            type: string
        - name: namespace
          in: query
          description: >-
            The namespace of a group, service or document. Default: `public`.
          schema:
            type: string
        - name: group
          in: query
          description: >-
            The group of a service or document. Default: `DEFAULT_GROUP`, or `*` if the namespace is a prefix.
          schema:
            type: string
      responses:
        '204':
          description: >-
            The grant was revoked.
        '404':
          description: >-
            The role does not exist, or has no grant of exactly this resource.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/tokens:
    get:
      tags: [Access control]
      summary: List API tokens
      operationId: listTokens
      responses:
        '200':
          description: >-
            The tokens that the caller may revoke, including expired ones, without their values.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Tokens'
        default:
          $ref: '#/components/responses/Problem'
    post:
      tags: [Access control]
      summary: Create or import an API token
      operationId: createToken
      description: >-
        A request that has a `token` is safe to repeat. If the response to a request without one is lost, revoke
        the token and create it again.
      requestBody:
        required: true
        description: The name, and either a user or a role. Callers other than root omit both for a personal token.
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/TokenRequest'
      responses:
        '201':
          description: >-
            The token. Its value is included only if the member has generated it.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Token'
        '404':
          description: >-
            The user or role does not exist.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        '409':
          description: >-
            A different token has this name.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/tokens/{name}:
    parameters:
      - name: name
        in: path
        required: true
        description: >-
          The token name.
        schema:
          type: string
    delete:
      tags: [Access control]
      summary: Revoke an API token
      operationId: revokeToken
      responses:
        '204':
          description: >-
            The token was revoked.
        '404':
          description: >-
            No token has this name.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/session:
    post:
      tags: [Access control]
      summary: Sign in
      operationId: signIn
      description: >-
        Starts a session that all members accept as a bearer token. Fails with 409 if authentication is disabled,
        or below feature level 3.
      requestBody:
        required: true
        description: The credentials.
        content: {application/json: {schema: {$ref: '#/components/schemas/SignInCredentials'}}}
      responses:
        '200':
          description: The session and its token.
          content: {application/json: {schema: {$ref: '#/components/schemas/SignInSession'}}}
        default:
          $ref: '#/components/responses/Problem'
    get:
      tags: [Access control]
      summary: Get the session of the caller
      operationId: getSession
      description: >-
        Also accepts a session that has ended, and says why it has.
      responses:
        '200':
          description: The state of the session.
          content: {application/json: {schema: {$ref: '#/components/schemas/SignInSession'}}}
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Access control]
      summary: Sign out
      operationId: signOut
      description: >-
        Ends the session of the caller. Other kinds of credentials stay valid.
      responses:
        '204':
          description: The caller has no session any more.
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/users/{user}/sessions:
    parameters:
      - name: user
        in: path
        required: true
        description: The user name.
        schema:
          type: string
    get:
      tags: [Access control]
      summary: List the sessions of a user
      operationId: listSessions
      description: >-
        The caller needs the `root` role.
      responses:
        '200':
          description: The active sessions.
          content: {application/json: {schema: {$ref: '#/components/schemas/SignInSessions'}}}
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Access control]
      summary: End the sessions of a user
      operationId: endSessions
      description: >-
        The caller needs the `root` role.
      responses:
        '204':
          description: The sessions have ended.
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/anonymous:
    get:
      tags: [Access control]
      summary: List anonymous roles
      operationId: listAnonymousRoles
      responses:
        '200':
          description: The roles of callers without credentials.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/AnonymousRoles'
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/anonymous/{protocol}:
    parameters:
      - name: protocol
        in: path
        required: true
        description: >-
          The protocol.
        schema:
          type: string
          enum: [http, etcd, etcd-v2, eureka, consul, nacos, zookeeper, spring-config, dns, xds]
    put:
      tags: [Access control]
      summary: Set the anonymous role of a protocol
      operationId: setAnonymousRole
      description: >-
        Callers of the protocol that send no credentials get this role.
      requestBody:
        required: true
        description: The role.
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AnonymousRole'
      responses:
        '204':
          description: >-
            The role was set.
        '404':
          description: >-
            The role does not exist.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Access control]
      summary: Remove the anonymous role of a protocol
      operationId: removeAnonymousRole
      responses:
        '204':
          description: >-
            The protocol requires credentials again.
        '404':
          description: >-
            The protocol has no anonymous role.
          content: {application/json: {schema: {$ref: '#/components/schemas/Problem'}}}
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/groups:
    get:
      tags: [Access control]
      summary: List the roles of single sign-on groups
      operationId: listGroupMappings
      responses:
        '200':
          description: The mappings.
          content: {application/json: {schema: {$ref: '#/components/schemas/GroupMappings'}}}
        default:
          $ref: '#/components/responses/Problem'
    post:
      tags: [Access control]
      summary: Give a role to a group
      operationId: mapGroup
      description: >-
        The change also applies to running sessions.
      requestBody:
        required: true
        description: The group and the role.
        content: {application/json: {schema: {$ref: '#/components/schemas/GroupMapping'}}}
      responses:
        '204':
          description: The group has the role.
        default:
          $ref: '#/components/responses/Problem'
    delete:
      tags: [Access control]
      summary: Remove a role from a group
      operationId: unmapGroup
      parameters:
        - {name: group, in: query, required: true, description: The group., schema: {type: string}}
        - {name: role, in: query, required: true, description: The role., schema: {type: string}}
      responses:
        '204':
          description: The mapping was removed.
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/access:
    get:
      tags: [Access control]
      summary: List who has access to a namespace
      operationId: listNamespaceAccess
      description: >-
        For its administrators and root. Personal tokens act as their owners, and are not listed.
      parameters:
        - $ref: '#/components/parameters/namespace'
      responses:
        '200':
          description: The users, groups and role tokens.
          content: {application/json: {schema: {$ref: '#/components/schemas/NamespaceAccess'}}}
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/external-users:
    get:
      tags: [Access control]
      summary: List single sign-on users
      operationId: listExternalUsers
      description: >-
        A namespace administrator sees only the people, groups and roles with access to its namespaces.
      responses:
        '200':
          description: The people who have signed in.
          content: {application/json: {schema: {$ref: '#/components/schemas/ExternalUsers'}}}
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/oidc:
    get:
      tags: [Access control]
      summary: Check whether single sign-on is configured
      operationId: getSsoSettings
      responses:
        '200':
          description: The settings.
          content: {application/json: {schema: {$ref: '#/components/schemas/SsoSettings'}}}
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/oidc/start:
    post:
      tags: [Access control]
      summary: Start the console's single sign-on
      operationId: startSso
      description: >-
        Needs no credentials. Status 424 means that the identity provider has failed.
      requestBody:
        required: true
        description: The attempt, without `response`.
        content: {application/json: {schema: {$ref: '#/components/schemas/SsoAttempt'}}}
      responses:
        '200':
          description: Where the browser signs in.
          content: {application/json: {schema: {$ref: '#/components/schemas/SsoRedirect'}}}
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/oidc/finish:
    post:
      tags: [Access control]
      summary: Finish the console's single sign-on
      operationId: finishSso
      requestBody:
        required: true
        description: The attempt, with `response`.
        content: {application/json: {schema: {$ref: '#/components/schemas/SsoAttempt'}}}
      responses:
        '200':
          description: The new session.
          content: {application/json: {schema: {$ref: '#/components/schemas/SignInSession'}}}
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/oidc/device:
    post:
      tags: [Access control]
      summary: Start single sign-on for a device
      operationId: startDeviceLogin
      description: >-
        Needs no credentials. Status 424 means that the identity provider has failed.
      responses:
        '200':
          description: What to show to the person.
          content: {application/json: {schema: {$ref: '#/components/schemas/DevicePrompt'}}}
        default:
          $ref: '#/components/responses/Problem'
  /auth/v1/oidc/device/poll:
    post:
      tags: [Access control]
      summary: Check whether a device was approved
      operationId: pollDeviceLogin
      description: >-
        Repeat it while `state` is `authorization_pending`. After `slow_down`, add 5 seconds to the interval.
      requestBody:
        required: true
        description: The device code.
        content: {application/json: {schema: {$ref: '#/components/schemas/DevicePoll'}}}
      responses:
        '200':
          description: The new session, or only a state.
          content: {application/json: {schema: {$ref: '#/components/schemas/SignInSession'}}}
        default:
          $ref: '#/components/responses/Problem'
components:
  securitySchemes:
    bearer:
      type: http
      scheme: bearer
    basic:
      type: http
      scheme: basic
  parameters:
    stale:
      name: stale
      in: query
      description: >-
        Accepts this member's own data when no quorum is reachable: `true`, or a maximum age such as `10m`. Such a
        response has its age in the header `fairlead-stale-seconds`.
      schema:
        type: string
    serviceInPath:
      name: service
      in: path
      required: true
      description: The service name. It is not case-sensitive.
      schema:
        type: string
    checkInPath:
      name: check
      in: path
      required: true
      description: The ID of a health check.
      schema:
        type: string
    idInPath:
      name: id
      in: path
      required: true
      description: The instance ID, which is unique within its service.
      schema:
        type: string
    documentInPath:
      name: document
      in: path
      required: true
      description: The document name, 1 to 256 characters. Write `/` as `%2F`.
      schema:
        type: string
    requestInPath:
      name: request
      in: path
      required: true
      description: 'The ID of the change request.'
      schema: {type: integer, format: int64}
    webhook:
      name: webhook
      in: path
      required: true
      description: 'The name of the webhook.'
      schema: {type: string}
    webhookHost:
      name: host
      in: path
      required: true
      description: 'A name, `*.DOMAIN`, `*` or an IP address, with an optional `:PORT`.'
      schema: {type: string}
    requestNamespace:
      name: namespace
      in: query
      description: 'Default: all namespaces.'
      schema: {type: string}
    requestState:
      name: state
      in: query
      description: '`open` includes approved requests, and `closed` published ones.'
      schema: {type: string, enum: [open, closed, all], default: open}
    requestLimit:
      name: limit
      in: query
      description: 'The size of a page, at most 1000.'
      schema: {type: integer, default: 100}
    requestBefore:
      name: before
      in: query
      description: 'Lists only lower IDs.'
      schema: {type: integer, format: int64}
    versionInPath:
      name: version
      in: path
      required: true
      description: The version number.
      schema:
        type: integer
        format: int64
    namespace:
      name: namespace
      in: query
      description: 'The namespace. Namespaces separate environments that share a cluster. Default: `public`.'
      schema:
        type: string
    group:
      name: group
      in: query
      description: 'The group within the namespace. Default: `DEFAULT_GROUP`.'
      schema:
        type: string
    q:
      name: q
      in: query
      description: Returns only services whose name contains this text, ignoring case.
      schema:
        type: string
    available:
      name: available
      in: query
      description: Returns only instances that can receive requests.
      schema:
        type: boolean
    revision:
      name: revision
      in: query
      description: Reads the state at this store revision.
      schema:
        type: integer
        format: int64
    at:
      name: at
      in: query
      description: Reads the state at this time, for example `2026-01-31T10:32:00Z`.
      schema:
        type: string
    ago:
      name: ago
      in: query
      description: Reads the state at this duration before now, for example `90s`, `10m`, `2h30m` or `1d`.
      schema:
        type: string
    consistent:
      name: consistent
      in: query
      description: 'Makes the read linearizable: the member first confirms with a quorum that it is up to
        date.'
      schema:
        type: boolean
    policy:
      name: policy
      in: query
      description: >-
        The load balancing policy: `round-robin`, `weighted-round-robin` (default),
        `least-connections`, `weighted-least-connections`,
        `random`, `weighted-random`, `source-ip` or `source-ip-port`.
      schema:
        type: string
    zone:
      name: zone
      in: query
      description: Returns the instances in this zone first.
      schema:
        type: string
    source:
      name: source
      in: query
      description: >-
        The client address that the `source-ip` and `source-ip-port` policies hash. Default: the address of
        the caller.
      schema:
        type: string
    count:
      name: count
      in: query
      description: 'The maximum number of distinct instances to return, from 1 to 1000. Default: 1.'
      schema:
        type: integer
    why:
      name: why
      in: query
      description: The reason, which the event history and the overrides show.
      schema:
        type: string
    value:
      name: value
      in: query
      description: >-
        The status to set: `UP`, `STARTING`, `DOWN`, `OUT_OF_SERVICE`, `DRAINING` or `UNKNOWN`. Required unless
        the JSON body has a `status` field.
      schema:
        type: string
    service:
      name: service
      in: query
      description: Selects only this service.
      schema:
        type: string
    from:
      name: from
      in: query
      description: >-
        The start: a revision, a timestamp such as `2026-01-31T10:32:00Z`, or a duration before now such as
        `10m`. Required except for event streams.
      schema:
        type: string
    to:
      name: to
      in: query
      description: 'The end, in the same formats as `from`. Default: now.'
      schema:
        type: string
    limit:
      name: limit
      in: query
      description: >-
        The maximum number of events in a list, from 1 to 1000. The newest events are returned. Default: 100.
      schema:
        type: integer
    after:
      name: after
      in: query
      description: >-
        Streams the changes after this revision. The `Last-Event-ID` header takes precedence. Default: the
        current revision.
      schema:
        type: integer
        format: int64
    known:
      name: known
      in: query
      description: The version that the client already has. The `If-None-Match` header is an alternative.
      schema:
        type: integer
        format: int64
    wait:
      name: wait
      in: query
      description: >-
        How long to wait for a version other than `known` (long polling), for example `30s`. At most `10m`.
        Default: no waiting.
      schema:
        type: string
    format:
      name: format
      in: query
      description: '`text` (default) returns only the content. `json` returns the content and its metadata.'
      schema:
        type: string
    client:
      name: client
      in: query
      description: >-
        The client name, which decides whether the client is in the percentage of a canary release.
        The `X-Config-Client`
        header is an alternative. Default: the client's IP address.
      schema:
        type: string
    label:
      name: label
      in: query
      description: >-
        The client's labels for canary releases, separated by commas. Labels in the `X-Config-Labels` header
        are added.
      schema:
        type: string
    address:
      name: address
      in: query
      description: Selects the clients with these IP addresses or in these CIDR ranges, separated by commas.
      schema:
        type: string
    base:
      name: base
      in: query
      description: The request fails unless this is the published version. A new canary release must include its changes.
      schema: {type: integer, format: int64}
    targetBase:
      name: targetBase
      in: query
      description: '`GROUP/DOCUMENT@VERSION`, with the `targetVersion` of the first preview. Merges later changes of that document. May be repeated.'
      schema: {type: array, items: {type: string}}
    listChanges:
      name: changes
      in: query
      description: Adds `changes` to a preview. Needs write permission on the documents in the target.
      schema:
        type: boolean
    showDiff:
      name: diff
      in: query
      description: Adds a diff to each document whose content differs, up to about 1 MB in all.
      schema: {type: boolean}
    mask:
      name: mask
      in: query
      description: Masks passwords and other secrets.
      schema: {type: boolean}
    knownCanary:
      name: knownCanary
      in: query
      description: The request fails unless this is the version of the canary release. 0 means that there is none.
      schema: {type: integer, format: int64}
    percent:
      name: percent
      in: query
      description: Selects this percentage of all clients, from 1 to 100. Raising it only adds clients.
      schema:
        type: integer
    type:
      name: type
      in: query
      description: >-
        The format: `yaml`, `json`, `properties`, `toml` or `text`. Default: the format that the extension
        of the name indicates, or else `text`.
      schema:
        type: string
    validate:
      name: validate
      in: query
      description: "`false` skips the syntax check of the content. Default: `true`."
      schema:
        type: boolean
    comment:
      name: comment
      in: query
      description: The reason for the change, which is recorded in the history.
      schema:
        type: string
    fromVersion:
      name: from
      in: query
      description: 'The older version. Default: the version that was published before `to`.'
      schema:
        type: integer
        format: int64
    toVersion:
      name: to
      in: query
      description: 'The newer version. Default: the last published version.'
      schema:
        type: integer
        format: int64
    afterSecond:
      name: after
      in: query
      description: Returns only samples taken after this Unix time, in seconds.
      schema:
        type: integer
        format: int64
    namespaceInPath:
      name: namespace
      in: path
      required: true
      description: 'The namespace.'
      schema:
        type: string
    details:
      name: details
      in: query
      description: 'Returns objects instead of names.'
      schema:
        type: boolean
    displayName:
      name: displayName
      in: query
      description: 'The display name.'
      schema:
        type: string
    description:
      name: description
      in: query
      description: 'The description. An empty value removes it. Default: unchanged.'
      schema:
        type: string
    tags:
      name: tags
      in: query
      description: 'The tags, separated by commas. An empty value removes them. Default: unchanged.'
      schema:
        type: string
    application:
      name: application
      in: query
      description: 'The application that owns the document. An empty value removes it. Default: unchanged.'
      schema:
        type: string
    conflictPolicy:
      name: policy
      in: query
      description: 'What happens if the target has a document in another state.'
      schema:
        type: string
        enum: [abort, skip, overwrite]
        default: abort
    apply:
      name: apply
      in: query
      description: 'Makes the changes. Without it, the request is a preview.'
      schema:
        type: boolean
    plan:
      name: plan
      in: query
      description: 'The `plan` of a preview. If documents have changed since then, nothing is changed.'
      schema:
        type: string
    toNamespace:
      name: toNamespace
      in: query
      description: 'The namespace of the target. Default: that of the source.'
      schema:
        type: string
    toGroup:
      name: toGroup
      in: query
      description: 'The group of the target, which needs `group`. Default: that of the source.'
      schema:
        type: string
    documentFilter:
      name: document
      in: query
      description: 'Selects only the documents with this name. May be repeated.'
      schema:
        type: string
    archiveFormat:
      name: format
      in: query
      description: 'The version of the archive format. `v1` lacks types, descriptions and tags.'
      schema:
        type: string
        enum: [v1, v2]
        default: v2
    allNamespaces:
      name: allNamespaces
      in: query
      description: 'Covers every namespace instead of one.'
      schema:
        type: boolean
    words:
      name: q
      in: query
      description: >-
        Words that must all occur, in upper or lower case.
      schema:
        type: string
    offset:
      name: offset
      in: query
      description: >-
        The number of entries to skip. Default: 0.
      schema:
        type: integer
    pageLimit:
      name: limit
      in: query
      description: >-
        The size of the page, from 1 to 1000. Default: 100.
      schema:
        type: integer
    serviceState:
      name: state
      in: query
      description: >-
        `lost`, `unavailable`, `degraded` or `healthy`. `unhealthy` selects the first three.
      schema:
        type: string
    serviceSort:
      name: sort
      in: query
      description: >-
        `health` (default), `name`, `namespace` or `available`. A leading `-` reverses the order.
      schema:
        type: string
    documentState:
      name: state
      in: query
      description: >-
        `published`, `canary` (published, with a canary release) or `deleted`.
      schema:
        type: string
    documentSort:
      name: sort
      in: query
      description: >-
        `name` (default), `namespace` or `age`. A leading `-` reverses the order.
      schema:
        type: string
    clientState:
      name: state
      in: query
      description: >-
        `outdated`, `canary` or `current`.
      schema:
        type: string
    historyType:
      name: type
      in: query
      description: >-
        `instance` or `document`.
      schema:
        type: string
    historyKind:
      name: kind
      in: query
      description: >-
        `registered`, `changed`, `left`, `published`, `gray`, `withdrawn` or `deleted`.
      schema:
        type: string
    serviceSearch:
      name: q
      in: query
      description: 'Must occur in the name of a service, or in the ID or address of one of its instances.'
      schema:
        type: string
    peerURLs:
      name: peerURLs
      in: query
      description: 'The peer URLs of the new member, separated by commas.'
      schema:
        type: string
    replaces:
      name: replaces
      in: query
      description: 'The ID of the member that will be removed first, in hexadecimal.'
      schema:
        type: string
    searchText:
      name: text
      in: query
      description: 'Must occur in a line of the content, of the canary release or of the description, in any case.'
      schema:
        type: string
    tagFilter:
      name: tags
      in: query
      description: 'Tags that a document must all have, separated by commas.'
      schema:
        type: string
    groupFilter:
      name: group
      in: query
      description: 'Selects only this group. Default: all groups of the namespace.'
      schema:
        type: string
    eventGroup:
      name: group
      in: query
      description: 'Selects only this group. Default: all groups, or `DEFAULT_GROUP` if `service` is given.'
      schema:
        type: string
    expected:
      name: known
      in: query
      description: >-
        Applies the change only if this is the current version. Use 0 to require that the document does not
        exist. The `If-Match` header is an alternative.
      schema:
        type: integer
        format: int64
    expectedGray:
      name: known
      in: query
      description: >-
        Applies the change only if this is the version of the current canary release. Use 0 to require that
        there is none. The `If-Match` header is an alternative.
      schema:
        type: integer
        format: int64
    grayLabel:
      name: label
      in: query
      description: Selects the clients that have one of these labels, separated by commas.
      schema:
        type: string
    rollbackVersion:
      name: to
      in: query
      required: true
      description: The version to restore.
      schema:
        type: integer
        format: int64
  responses:
    Problem:
      description: >-
        The request failed, and the field `error` of the JSON body says why. With status 503 or 429 the request
        had no effect and can be retried. With status 500 the outcome is unknown: a change may have been applied,
        or may still be applied.
      headers:
        Fairlead-Outcome:
          description: >-
            `not-applied` if the request had no effect, or `unknown`. Absent if the request itself is at fault.
          schema:
            type: string
            enum: [not-applied, unknown]
        Retry-After:
          description: The seconds to wait before a retry. Present only if the request had no effect.
          schema:
            type: integer
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Problem'
  schemas:
    Status:
      type: string
      description: The status of an instance. Only an instance that is `UP` receives requests.
      enum: [UP, STARTING, DOWN, OUT_OF_SERVICE, DRAINING, UNKNOWN]
    Registration:
      type: object
      description: The values that an instance reports when it registers.
      properties: &registration
        host:
          type: string
          description: The IP address or host name of the instance.
        port:
          type: integer
          description: The plaintext port. 0 or omitted if there is none.
        securePort:
          type: integer
          description: The TLS port. 0 or omitted if there is none.
        status:
          allOf:
            - $ref: '#/components/schemas/Status'
          description: 'The status that the instance reports. Default: `UP`.'
        weight:
          type: number
          format: double
          description: >-
            The share of requests relative to other instances, from 0 to 1000000. With 0 the instance receives
            no requests. Default: 1.
        zone:
          type: string
          description: The availability zone.
        metadata:
          type: object
          additionalProperties:
            type: string
          description: User-defined key-value pairs.
        ttlSeconds:
          type: integer
          format: int64
          description: >-
            How long the instance stays registered without a heartbeat. With 0 it never expires. Default:
            30.
        check:
          allOf:
            - $ref: '#/components/schemas/Check'
          description: The short form of a probe of the instance's own address. It is also listed in `checks`.
        checks:
          type: array
          items:
            $ref: '#/components/schemas/NamedCheck'
          description: The health checks. The instance is not available while one of them is critical.
      required: [host]
    Check:
      type: object
      description: An active health check, which a member runs against the host of the instance.
      properties:
        kind:
          type: string
          description: The protocol of the check.
          enum: [http, tcp, grpc]
        port:
          type: integer
          description: 'The port to probe. Default: the port of the instance.'
        path:
          type: string
          description: For HTTP, the path, which must return a status from 200 to 299. For gRPC, the service
            name.
        intervalSeconds:
          type: integer
          description: 'The time between probes, at most 3600. Default: 10.'
        timeoutSeconds:
          type: integer
          description: 'The timeout of one probe, at most 3600. Default: 5.'
        failures:
          type: integer
          description: >-
            The number of consecutive failures that make the instance unhealthy. One success makes it healthy
            again. Default: 3.
        leaveAfterSeconds:
          type: integer
          format: int64
          description: 'How long an unhealthy instance stays registered. Default: 0, which means no limit.'
        further:
          type: array
          items:
            $ref: '#/components/schemas/Check'
          description: >-
            Up to 7 additional checks with the same fields except `further`. They run together with this check,
            and all must succeed.
          maxItems: 7
      required: [kind]
    NamedCheck:
      type: object
      description: A health check with its latest result.
      properties:
        id:
          type: string
          description: 'The ID, which is unique within the instance.'
        name:
          type: string
          description: 'A display name.'
        notes:
          type: string
          description: 'Free-form notes.'
        definition:
          allOf:
            - $ref: '#/components/schemas/CheckDefinition'
          description: Where the status comes from.
        status:
          type: string
          enum: [passing, warning, critical]
          description: 'The status. In a registration, the status until the first result. Default: `passing`.'
        output:
          type: string
          description: 'What the last recorded result said.'
        expired:
          type: boolean
          description: 'Whether a TTL check is critical because its time has passed.'
      required: [id, definition]
    CheckDefinition:
      type: object
      description: The definition of a health check.
      properties:
        kind:
          type: string
          enum: [http, tcp, grpc, ttl, none]
          description: 'A probe, a status that must be reported again within `ttlMillis`, or one that lasts.'
        target:
          type: string
          description: 'A URL for HTTP, `HOST:PORT` for TCP, `HOST:PORT[/SERVICE]` for gRPC.'
        localHost:
          type: string
          description: 'The host that `localhost` in the target stands for. Default: the host of the instance.'
        method:
          type: string
          description: 'The HTTP method. Default: `GET`.'
        headers:
          type: object
          additionalProperties:
            type: array
            items:
              type: string
          description: 'The HTTP headers, each with a list of values. They are never returned.'
        body:
          type: string
          description: 'The HTTP request body. It is never returned.'
        confidential:
          type: boolean
          description: 'Whether the check has headers or a body. A registration that has this instead of them keeps the stored ones.'
        disableRedirects:
          type: boolean
          description: 'Whether a redirect is a failure, instead of being followed.'
        tls:
          type: boolean
          description: 'Whether a TCP or gRPC probe uses TLS. For HTTP, the URL decides.'
        tlsSkipVerify:
          type: boolean
          description: 'Whether any certificate is accepted.'
        tlsServerName:
          type: string
          description: 'The name that is sent and verified. Default: the host of the target.'
        intervalMillis:
          type: integer
          format: int64
          description: 'The time between probes, at least 1000. Default: 10000.'
        timeoutMillis:
          type: integer
          format: int64
          description: 'The timeout of one probe. Default: 10000.'
        ttlMillis:
          type: integer
          format: int64
          description: 'How long a reported status lasts.'
        successesBeforePassing:
          type: integer
          description: 'The number of consecutive successes that change the status. Default: 1.'
        failuresBeforeWarning:
          type: integer
          description: 'The number of consecutive failures that cause a warning. Default: no warning.'
        failuresBeforeCritical:
          type: integer
          description: 'The number of consecutive failures that make the check critical. Default: 1.'
        deregisterAfterMillis:
          type: integer
          format: int64
          description: 'How long the instance stays registered while the check is critical. Default: no limit.'
      required: [kind]
    CheckReport:
      type: object
      description: The status of a check, as its client reports it.
      properties:
        status:
          type: string
          enum: [passing, warning, critical]
          description: 'The new status.'
        output:
          type: string
          description: 'A description of the result.'
      required: [status]
    Instance:
      type: object
      description: >-
        A registered instance. Its fields show the values that clients see, with overrides applied. Empty
        fields are omitted.
      properties:
        <<: *registration
        namespace:
          type: string
          description: The namespace.
        group:
          type: string
          description: The group.
        service:
          type: string
          description: The service name.
        id:
          type: string
          description: The instance ID.
        override:
          allOf:
            - $ref: '#/components/schemas/Status'
          description: The status that an operator has set, if any.
        overrides:
          allOf:
            - $ref: '#/components/schemas/Overrides'
          description: Everything that an operator has set. Absent if there are no overrides.
        reported:
          allOf:
            - $ref: '#/components/schemas/ReportedValues'
          description: >-
            The `status`, `weight`, `zone` and `metadata` that the instance reported. Absent if there are
            no overrides.
        healthy:
          type: boolean
          description: False if a health check is critical.
        protocol:
          type: string
          description: 'The API through which it registered: `http`, `eureka`, `consul`, `nacos` or `zookeeper`.'
        consulTags:
          type: array
          items:
            type: string
          description: The tags of an instance that registered through Consul's API. Absent if it has none.
        node:
          allOf:
            - $ref: '#/components/schemas/ConsulNode'
          description: The node of an instance that registered through Consul's API.
        nodeDown:
          type: boolean
          description: Present if a check of that node is critical.
        silence:
          allOf:
            - $ref: '#/components/schemas/Silence'
          description: >-
            Present if missed heartbeats make the instance unavailable before it expires, as in Nacos, or if
            self-preservation keeps it after its time to live.
        silent:
          type: boolean
          description: >-
            Present if its heartbeats have stopped, or a probe gets no response to its connection attempts. It is then
            available only while its service has too few live instances.
        effectiveStatus:
          allOf:
            - $ref: '#/components/schemas/Status'
          description: The status after overrides, health checks and missed heartbeats are taken into account.
        available:
          type: boolean
          description: >-
            Whether the instance can receive requests: its effective status is `UP` and its weight is above
            0.
        unreachedCallers:
          type: array
          description: >-
            The callers that keep calling the instance when it is drained, out of service or has weight 0. Only a
            request that reads or changes this one instance returns it, and only if there are any.
          items:
            $ref: '#/components/schemas/UnreachedCallers'
        registeredMillis:
          type: integer
          format: int64
          description: When the instance registered, in Unix milliseconds.
        upMillis:
          type: integer
          format: int64
          description: When the instance was first `UP`, in Unix milliseconds. 0 if it never was.
        revision:
          type: integer
          format: int64
          description: The store revision of the last change.
        change:
          allOf:
            - $ref: '#/components/schemas/Change'
          description: The last change.
    Dismissal:
      type: object
      description: The result of dismissing a service.
      properties:
        wasListed: {type: boolean, description: Whether this member listed the service before.}
    HostInstances:
      type: object
      description: What is registered on one host.
      properties:
        instances: {type: array, items: {$ref: '#/components/schemas/Instance'}, description: The instances.}
        services: {type: array, items: {$ref: '#/components/schemas/HostService'}, description: Their services.}
    HostService:
      type: object
      description: A service with an instance on the host.
      properties:
        namespace: {type: string, description: The namespace.}
        group: {type: string, description: The group.}
        service: {type: string, description: The name in lower case.}
        available: {type: integer, format: int32, description: The number of available instances on all hosts.}
    UnreachedCallers:
      type: object
      description: Callers that do not learn that an instance is out of service.
      properties:
        kind: {type: string, description: '`zookeeper`, `eureka` or `dubbo`.'}
        message: {type: string, description: 'Who they are, and how to reach them.'}
    Overrides:
      type: object
      description: The values that an operator has set for an instance.
      properties:
        status:
          allOf:
            - $ref: '#/components/schemas/Status'
          description: The status override.
        reason:
          type: string
          description: The reason for the status override.
        keptOn:
          type: string
          description: If the status was set with `keep`, the host of the instance at that time.
        drainReason:
          type: string
          description: The reason for the drain.
        draining:
          type: boolean
          description: Whether the instance is drained.
        weight:
          type: number
          format: double
          description: The weight override.
        zone:
          type: string
          description: The zone override.
        metadata:
          type: object
          additionalProperties:
            type: string
          description: Entries that add to or replace the reported metadata.
        removedMetadata:
          type: array
          items:
            type: string
          description: The keys of reported metadata entries that are hidden.
    Change:
      type: object
      description: The last change of an instance.
      properties:
        atMillis:
          type: integer
          format: int64
          description: The time, in Unix milliseconds.
        why:
          type: string
          description: A human-readable reason.
        by:
          type: string
          description: The user, if known, and the client address.
    Patch:
      type: object
      description: Overrides to set, as a JSON merge patch. Omitted fields do not change.
      properties:
        weight:
          type: number
          format: double
          description: The new weight. `null` removes the override.
          nullable: true
        zone:
          type: string
          description: The new zone.
        metadata:
          type: object
          additionalProperties:
            type: string
            nullable: true
          description: The entries to add or replace. An entry with the value `null` is hidden.
    Load:
      type: object
      description: The load that an instance reports with a heartbeat.
      properties:
        connections:
          type: integer
          format: int64
          description: >-
            The number of open connections, which the `least-connections` and `weighted-least-connections`
            policies use.
    Service:
      type: object
      description: The instances of one service.
      properties:
        revision:
          type: integer
          format: int64
          description: The store revision of this state.
        service:
          type: string
          description: The service name. Absent in the response of `resolve`.
        instances:
          type: array
          items:
            $ref: '#/components/schemas/Instance'
          description: The instances.
    Services:
      type: object
      description: The services of a namespace.
      properties:
        revision:
          type: integer
          format: int64
          description: The store revision of this state.
        services:
          type: array
          items:
            $ref: '#/components/schemas/ServiceCounts'
          description: One entry per service.
    Event:
      type: object
      description: A registration, change or removal of an instance.
      properties:
        revision:
          type: integer
          format: int64
          description: The store revision of the event.
        atMillis:
          type: integer
          format: int64
          description: The time, in Unix milliseconds.
        kind:
          type: string
          description: The type of event. `left` means that the instance was removed or has expired.
          enum: [registered, changed, left]
        why:
          type: string
          description: A human-readable reason.
        instance:
          allOf:
            - $ref: '#/components/schemas/Instance'
          description: The instance after the event, or its last state if it was removed.
    Events:
      type: object
      description: A list of registry events.
      properties:
        compactedRevision:
          type: integer
          format: int64
          description: >-
            The oldest revision that is kept. Present only if the requested time is earlier, in which case
            the list starts at this revision.
        events:
          type: array
          items:
            $ref: '#/components/schemas/Event'
          description: The events.
    Difference:
      type: object
      description: The differences in the registry between two points in time.
      properties:
        registered:
          type: array
          items:
            $ref: '#/components/schemas/Instance'
          description: The instances that exist only at the end.
        left:
          type: array
          items:
            $ref: '#/components/schemas/Instance'
          description: The instances that exist only at the start.
        changed:
          type: array
          items:
            $ref: '#/components/schemas/ChangedInstance'
          description: The instances that exist at both points and were changed.
    Brake:
      type: object
      description: The state of self-preservation. While it is inactive, only `held` is present.
      properties:
        held:
          type: integer
          description: The number of instances whose removal is suspended. 0 while self-preservation is inactive.
        of:
          type: integer
          description: The number of instances in the affected namespaces that can be removed automatically.
        sinceMillis:
          type: integer
          format: int64
          description: When self-preservation started, in Unix milliseconds.
        activeSeconds:
          type: integer
          description: How long it has been active, rounded down by up to 10 seconds.
        namespaces:
          type: array
          description: The affected namespaces.
          items:
            $ref: '#/components/schemas/NamespaceBrake'
    Subscription:
      type: object
      description: 'What a client follows: 1 to 1000 services and documents in total.'
      properties:
        services:
          type: array
          items:
            $ref: '#/components/schemas/SubscribedService'
          description: The services. They need not exist.
        documents:
          type: array
          items:
            $ref: '#/components/schemas/SubscribedDocument'
          description: The documents. They need not be published.
    Release:
      type: object
      description: 'The changes of an atomic release: 1 to 1000 instances and documents in total.'
      properties:
        why:
          type: string
          description: 'The reason to record in the history. Default: `released`.'
        instances:
          type: array
          items:
            $ref: '#/components/schemas/InstanceUpdate'
          description: The overrides to set on registered instances.
        documents:
          type: array
          items:
            $ref: '#/components/schemas/DocumentUpdate'
          description: The documents to publish.
        deletions:
          type: array
          items:
            $ref: '#/components/schemas/DocumentDeletion'
          description: The documents to delete.
    Protection:
      type: object
      description: Whether a namespace requires approval.
      required: [namespace, protected]
      properties:
        namespace: {type: string, description: 'The namespace.'}
        protected: {type: boolean, description: 'Whether changes need an approved change request.'}
        warnings: {type: array, items: {type: string}, description: 'What weakens the protection. Only for administrators.'}
    Webhooks:
      type: object
      description: Webhooks and the hosts that they may call.
      required: [webhooks, allowedHosts]
      properties:
        webhooks: {type: array, items: {$ref: '#/components/schemas/Webhook'}, description: 'By namespace and name.'}
        allowedHosts: {type: array, items: {type: string}, description: 'The same for all namespaces.'}
    WebhookSettings:
      type: object
      description: The settings of a webhook.
      properties:
        url: {type: string, description: 'Required for a new webhook. A user and password in it are sent with HTTP Basic authentication.'}
        format: {type: string, description: '`auto` (default), `json`, `slack`, `mattermost`, `teams`, `discord`, `google-chat`, `dingtalk`, `feishu` or `wecom`.'}
        events: {type: array, items: {type: string}, description: 'Event types, or `request`, `document` and `service` for all of theirs. Default: all.'}
        secret: {type: string, description: '`whsec_` and 24 to 64 bytes in base64. Default: generated.'}
        rotateSecret: {type: boolean, description: 'Generates another secret.'}
        botSecret: {type: string, description: 'The secret of a DingTalk or Feishu bot. Empty removes it.'}
        ca: {type: string, description: 'The only CAs to trust, in PEM. Empty for those of the JVM.'}
        known: {type: integer, format: int64, description: 'The expected `revision`; 0 if the webhook must not exist.'}
    Webhook:
      type: object
      description: A webhook and the state of its deliveries.
      required: [namespace, name, receiver, format, events, hasCa, hasBotSecret, updatedBy, revision, state, error, pending, delivered, dropped, lastDeliveryMillis, failingSinceMillis]
      properties:
        namespace: {type: string, description: 'The namespace.'}
        name: {type: string, description: 'The name.'}
        receiver: {type: string, description: 'The scheme, host and port of the URL.'}
        format: {type: string, description: 'The chosen or detected format.'}
        events: {type: array, items: {type: string}, description: 'The event types.'}
        secret: {type: string, description: 'Only in the response that has generated it.'}
        hasCa: {type: boolean, description: 'Whether it has a CA.'}
        hasBotSecret: {type: boolean, description: 'Whether it has a bot secret.'}
        updatedBy: {type: string, description: 'Who last changed it.'}
        revision: {type: integer, format: int64, description: 'The revision of that change.'}
        state: {type: string, description: '`new`, `ok`, `failing`, or `blocked` if its host is no longer allowed.'}
        error: {type: string, description: 'Why it is failing or blocked.'}
        pending: {type: integer, format: int64, description: 'The number of queued events.'}
        delivered: {type: integer, format: int64, description: 'The number of acknowledged events.'}
        dropped: {type: integer, format: int64, description: 'The number of events that exceeded a limit.'}
        lastDeliveryMillis: {type: integer, format: int64, description: 'In Unix time, or 0.'}
        failingSinceMillis: {type: integer, format: int64, description: 'In Unix time, or 0.'}
    WebhookTestResult:
      type: object
      description: The result of a test event.
      required: [delivered, error]
      properties:
        delivered: {type: boolean, description: 'Whether it was acknowledged.'}
        error: {type: string, description: 'Why it was not.'}
    Quotas:
      type: object
      description: The namespaces that have data or a quota.
      required: [namespaces, more]
      properties:
        namespaces: {type: array, items: {$ref: '#/components/schemas/Quota'}, description: 'Sorted by name.'}
        more: {type: boolean, description: 'Whether the list was cut at 10,000 namespaces.'}
    Quota:
      type: object
      description: What a namespace stores, and the quotas that are set.
      required: [namespace, used, quota]
      properties:
        namespace: {type: string, description: 'The namespace.'}
        used: {allOf: [{$ref: '#/components/schemas/QuotaAmounts'}], description: 'What the namespace stores.'}
        quota: {allOf: [{$ref: '#/components/schemas/QuotaAmounts'}], description: 'A resource without a quota is absent.'}
    QuotaAmounts:
      type: object
      description: An amount for each resource.
      properties:
        instances: {type: integer, format: int64, description: 'The number of service instances.'}
        documents: {type: integer, format: int64, description: 'The number of documents.'}
        bytes: {type: integer, format: int64, description: 'Their size, with versions, canary releases and change requests.'}
    ChangeRequestDraft:
      type: object
      description: The changes to store.
      required: [changes]
      properties:
        namespace: {type: string, description: 'Default: `public`.'}
        comment: {type: string, description: 'The reason for the changes.'}
        source: {type: string, description: 'A label by which a tool finds its requests.'}
        changes: {type: array, items: {$ref: '#/components/schemas/ProposedChange'}, description: 'One entry per document.'}
    ChangeRequestEdit:
      type: object
      description: The parts of a change request to replace.
      required: [revision]
      properties:
        revision: {type: integer, format: int64, description: 'The revision of the request that the caller has seen.'}
        comment: {type: string, description: 'The new comment.'}
        changes: {type: array, items: {$ref: '#/components/schemas/ProposedChange'}, description: 'Replaces all changes. One that is sent back unmodified may be stale.'}
    ChangeRequestRebase:
      type: object
      description: The revision to merge.
      required: [revision]
      properties:
        revision: {type: integer, format: int64, description: 'The revision of the request that the caller has seen.'}
    ChangeRequestDecision:
      type: object
      description: The revision that was reviewed.
      properties:
        revision: {type: integer, format: int64, description: 'The revision that the caller has seen. Required for an approval.'}
        comment: {type: string, description: 'The reason for the decision.'}
    ChangeRequestPublication:
      type: object
      description: The revision to publish.
      required: [revision]
      properties:
        revision: {type: integer, format: int64, description: 'The revision of the request that the caller has seen.'}
        override: {type: string, description: 'The reason for publishing without approval. Requires the `root` role.'}
    ProposedChange:
      type: object
      description: A change of one document.
      required: [name]
      properties:
        group: {type: string, description: 'Default: `DEFAULT_GROUP`.'}
        name: {type: string, description: 'The document.'}
        action: {type: string, description: '`publish` (the default), `delete`, `canary` or `promote`.'}
        base: {type: integer, format: int64, description: 'The published version that the change is based on; 0 for a new document. Default: the current one.'}
        canary: {type: integer, format: int64, description: 'The expected version of the canary release; 0 for none. Default: the current one.'}
        content: {type: string, description: 'The new text. Default for `promote`: the canary release, merged with later publications.'}
        type: {type: string, description: 'The format. Default: that of the document, or of its extension.'}
        rule: {allOf: [{$ref: '#/components/schemas/CanaryRule'}], description: 'The clients of a canary release.'}
        description: {type: string, description: 'The new description.'}
        tags: {type: string, description: 'The new tags, separated by commas.'}
        application: {type: string, description: 'The new application.'}
    CanaryRule:
      type: object
      description: A client is selected if it meets any condition.
      properties:
        labels: {type: array, items: {type: string}, description: 'Client labels.'}
        addresses: {type: array, items: {type: string}, description: 'IP addresses or CIDR ranges.'}
        percent: {type: integer, description: 'A percentage of clients.'}
    ChangeRequests:
      type: object
      description: A page of change requests.
      required: [total, requests]
      properties:
        total: {type: integer, format: int64, description: 'The number of matches on all pages.'}
        requests: {type: array, items: {$ref: '#/components/schemas/ChangeRequest'}, description: 'Newest first.'}
    ChangeRequest:
      type: object
      description: A stored draft of one or more documents.
      required: [id, namespace, revision, state, comment, author, editors, created, updated, overridden, protected, mayEdit, mayApprove, mayPublish, mayOverride, changes]
      properties:
        id: {type: integer, format: int64, description: 'Unique in the cluster.'}
        namespace: {type: string, description: 'The namespace of the documents.'}
        revision: {type: integer, format: int64, description: 'Increases with each edit.'}
        state: {type: string, description: '`open`, `approved`, `published` or `closed`.'}
        comment: {type: string, description: 'The reason for the changes.'}
        author: {type: string, description: 'The user who created it.'}
        editors: {type: array, items: {type: string}, description: 'The users who cannot approve it.'}
        created: {type: string, format: date-time, description: 'When it was created.'}
        updated: {type: string, format: date-time, description: 'The time of the last step.'}
        approval: {allOf: [{$ref: '#/components/schemas/ReviewStep'}], description: 'The last approval, once this revision has enough.'}
        approvals: {type: array, items: {$ref: '#/components/schemas/ReviewStep'}, description: 'The approvals of this revision.'}
        approvalsNeeded: {type: integer, description: '2 if a token with a role, other than a pipeline token, has written it; otherwise 1.'}
        source: {type: string, description: 'The label of the tool that created it.'}
        closing: {allOf: [{$ref: '#/components/schemas/ReviewStep'}], description: 'The publication or closing. For an override, the comment is its reason.'}
        overridden: {type: boolean, description: 'Whether it was published by an override.'}
        protected: {type: boolean, description: 'Whether the namespace requires approval.'}
        stale: {type: boolean, description: 'Whether a document has changed since its base. Not in lists.'}
        mayEdit: {type: boolean, description: 'Whether the caller may edit or close it.'}
        mayApprove: {type: boolean, description: 'Whether the caller may approve it.'}
        mayPublish: {type: boolean, description: 'Whether the caller may publish it.'}
        mayOverride: {type: boolean, description: 'Whether the caller may publish it only by an override.'}
        changes: {type: array, items: {$ref: '#/components/schemas/RequestedChange'}, description: 'One entry per document.'}
    PendingReviews:
      type: object
      description: The open change requests that need attention.
      required: [total, waiting, outdated]
      properties:
        total: {type: integer, format: int64, description: 'The number of open requests.'}
        waiting: {type: array, items: {type: integer, format: int64}, description: 'Those that the caller may approve, unless they are outdated.'}
        outdated: {type: array, items: {type: integer, format: int64}, description: 'Those with a document that has changed since its base.'}
    ReviewStep:
      type: object
      description: A decision on a change request.
      required: [user, time, comment]
      properties:
        user: {type: string, description: 'Who decided.'}
        time: {type: string, format: date-time, description: 'The time of the decision.'}
        comment: {type: string, description: 'The stated reason.'}
    RequestedChange:
      type: object
      description: A stored change. Lists, and finished requests in a full namespace, have only the names, the action and the versions.
      required: [group, name, action, base]
      properties:
        group: {type: string, description: 'The group.'}
        name: {type: string, description: 'The document.'}
        action: {type: string, description: '`publish`, `delete`, `canary` or `promote`.'}
        base: {type: integer, format: int64, description: 'The published version that it is based on; 0 for a new document.'}
        canary: {type: integer, format: int64, description: 'The canary release that it replaces or ends; 0 for none.'}
        version: {type: integer, format: int64, description: 'The version that its publication created.'}
        type: {type: string, description: 'The format.'}
        content: {type: string, description: 'The new text.'}
        baseContent: {type: string, description: 'The text of the base version.'}
        diff: {type: string, description: 'A unified diff, with passwords masked.'}
        stale: {type: boolean, description: 'Whether the document has changed since.'}
        rule: {allOf: [{$ref: '#/components/schemas/CanaryRule'}], description: 'The clients of a canary release.'}
        description: {type: string, description: 'The new description.'}
        tags: {type: string, description: 'The new tags, separated by commas.'}
        application: {type: string, description: 'The new application.'}
    Released:
      type: object
      description: The result of an atomic release.
      properties:
        revision:
          type: integer
          format: int64
          description: The store revision at which all changes took effect.
        instances:
          type: array
          items:
            $ref: '#/components/schemas/Instance'
          description: The instances after the release.
        documents:
          type: array
          items:
            $ref: '#/components/schemas/ReleasedDocument'
          description: The `namespace`, `group`, `name` and `version` of each document.
    Version:
      type: object
      description: One version in the history of a document.
      properties: &version
        version:
          type: integer
          format: int64
          description: The version number.
        action:
          type: string
          description: >-
            The change that created this version. `gray` starts or updates a canary release, and `withdrawn`
            ends it.
          enum: [published, gray, withdrawn, deleted]
        type:
          type: string
          description: The format of the content.
        time:
          type: string
          description: The time of the change, in ISO 8601 format.
        user:
          type: string
          description: The user who made the change, if known.
        address:
          type: string
          description: The address of the client that made the change.
        comment:
          type: string
          description: The reason for the change.
        description:
          type: string
          description: 'The description of the document, if it has one.'
        tags:
          type: array
          items:
            type: string
          description: 'The tags of the document, if it has any.'
        application:
          type: string
          description: 'The application that owns the document, if one is set.'
        md5:
          type: string
          description: The MD5 digest of the content. Absent if the version has no content.
        content:
          type: string
          description: The content. Present only when one document or version is read as JSON.
        labels:
          type: array
          items:
            type: string
          description: 'Canary releases only: the selected client labels.'
        addresses:
          type: array
          items:
            type: string
          description: 'Canary releases only: the selected IP addresses and CIDR ranges.'
        percent:
          type: integer
          description: 'Canary releases only: the selected percentage of clients.'
        base:
          type: integer
          format: int64
          description: 'Canary releases only: the version that it is based on, if that is recorded.'
    Merge:
      type: object
      description: The result of a three-way merge.
      required: [content, type, clean, conflicts, version, canaryVersion, from, published]
      properties:
        content: {type: string, description: 'The merged text, with markers around conflicts.'}
        type: {type: string, description: The format of the text.}
        clean: {type: boolean, description: Whether the text may be published as it is.}
        conflicts: {type: integer, description: The number of marked conflicts.}
        problem: {type: string, description: Why the merge is not clean.}
        version: {type: integer, format: int64, description: 'The published version, or 0.'}
        canaryVersion: {type: integer, format: int64, description: 'The version of the canary release, or 0.'}
        from: {type: integer, format: int64, description: The value of `from` for merging an edit of this text.}
        published: {type: string, description: The text of the published version.}
    Document:
      type: object
      description: >-
        A document and one of its versions: the current version, or in the response to a change, the resulting
        version.
      properties:
        namespace:
          type: string
          description: The namespace.
        group:
          type: string
          description: The group.
        document:
          type: string
          description: The document name.
        revision:
          type: integer
          format: int64
          description: The store revision of this state.
        <<: *version
        gray:
          allOf:
            - $ref: '#/components/schemas/Version'
          description: The active canary release, if any. Absent in the response that starts it.
        note:
          type: string
          description: >-
            In the response to a change, says that Spring clients will not find a name such as `orders.YML`, or that
            a rollback has published a canary version to all clients.
        warning:
          type: string
          description: In the response to a change, says that the clients of the canary release do not get it.
        charset:
          type: string
          description: The charset in which the request body was decoded. Present only if it was not UTF-8.
        deleted:
          type: boolean
          description: Present in an event if the document was deleted. The event then has no version fields.
    Namespace:
      type: object
      description: A namespace of documents.
      properties:
        namespace:
          type: string
          description: 'The name that clients use.'
        displayName:
          type: string
          description: 'The display name.'
        description:
          type: string
          description: 'What the namespace is for.'
        documents:
          type: integer
          description: 'The number of documents that the caller may read.'
    Transfer:
      type: object
      description: The report of an import or clone.
      properties:
        error:
          type: string
          description: Why nothing was written. Present only with status 409.
        applied:
          type: boolean
          description: 'False for a preview.'
        plan:
          type: string
          description: 'Identifies the source and these outcomes.'
        counts:
          type: object
          additionalProperties:
            type: integer
          description: 'The number of documents for each outcome: `new`, `changed`, `unchanged`, `skipped`, `conflict`.'
        documents:
          type: array
          items:
            $ref: '#/components/schemas/TransferredDocument'
          description: 'Each document with its `outcome`, and with `differences` and `notes` if there are any.'
        ignored:
          type: array
          items:
            type: string
          description: 'The files of the archive that are not imported, each with the reason.'
        changes: {type: array, items: {$ref: '#/components/schemas/ProposedChange'}, description: 'If requested: what would be written, for a change request.'}
    Documents:
      type: object
      description: A list of documents, without their content.
      properties:
        revision:
          type: integer
          format: int64
          description: The store revision of this state.
        documents:
          type: array
          items:
            $ref: '#/components/schemas/Document'
          description: The documents.
    History:
      type: object
      description: The history of a document, without content.
      properties:
        namespace:
          type: string
          description: The namespace.
        group:
          type: string
          description: The group.
        document:
          type: string
          description: The document name.
        versions:
          type: array
          items:
            $ref: '#/components/schemas/Version'
          description: The versions, newest first.
    Members:
      type: object
      description: >-
        The status of all members. A member that did not respond has only `id`, `name`, `answers`, `isSelf`,
        `isLearner` and its URLs.
      properties:
        quotaBytes:
          type: integer
          format: int64
          description: The quota of this member's store.
        members:
          type: array
          items:
            $ref: '#/components/schemas/Member'
          description: One entry per member.
    Samples:
      type: object
      description: Recent statistics of all members. Each array has one element per sample.
      properties:
        members:
          type: array
          items:
            $ref: '#/components/schemas/MemberSamples'
          description: One entry per member.
    Identity:
      type: object
      description: The caller of a request.
      properties:
        user:
          type: string
          description: >-
            The user name. It is `token:NAME` for a token with a role, `anonymous:http` for an anonymous caller,
            and empty if authentication is disabled.
        root:
          type: boolean
          description: >-
            Whether the caller may do everything.
        administers: {type: array, items: {type: string}, description: The namespaces on which the caller has admin access.}
        hasPassword: {type: boolean, description: Whether the user has a password in the cluster.}
        rootLacksCredentials: {type: boolean, description: 'Whether authentication is disabled, and enabling it would leave root without a password or API token.'}
        anonymous:
          type: boolean
          description: >-
            Whether the caller has the anonymous role.
        roles:
          type: array
          items:
            type: string
          description: >-
            The roles of the user.
        readable:
          type: array
          items:
            $ref: '#/components/schemas/KeyRange'
          description: >-
            The key ranges that the caller may read, in key order.
        writable:
          type: array
          items:
            $ref: '#/components/schemas/KeyRange'
          description: The key ranges that the caller may write, in the same form.
    ResourceType:
      type: string
      description: The type of resource that a grant applies to.
      enum: [namespace, group, service, node, document, znode, consul-key, store]
    Grant:
      type: object
      description: Access to a resource.
      required: [type, name, access]
      properties:
        type:
          allOf:
            - $ref: '#/components/schemas/ResourceType'
          description: >-
            The type of resource.
        name:
          type: string
          description: >-
            The name of the resource. A trailing `*` makes it a prefix. It must be `*` if the namespace or group
            is a prefix.
        namespace:
          type: string
          description: >-
            The namespace of a group, service or document. Default: `public`.
        group:
          type: string
          description: >-
            The group of a service or document. Default: `DEFAULT_GROUP`, or `*` if the namespace is a prefix.
        access:
          type: string
          enum: [read, write, approve, admin]
          description: >-
            Each includes those before it. `approve` reserves the approval of change requests. `admin` allows managing access to one namespace.
        delegate: {type: boolean, description: 'In a request, lets the administrators who manage the role pass on a grant outside their namespaces.'}
    PasswordChange:
      type: object
      description: A change of the caller's password.
      required: [currentPassword, password]
      properties:
        currentPassword: {type: string, description: The current password.}
        password: {type: string, description: 'The new password, of 1 to 72 bytes.'}
    RoleGrants:
      type: object
      description: Everything that a role allows.
      properties:
        role:
          type: string
          description: >-
            The role name.
        grants:
          type: array
          items:
            $ref: '#/components/schemas/Grant'
          description: >-
            The grants by resource.
        namespaces: {type: array, items: {type: string}, description: The namespaces whose administrators manage the role.}
        keyPermissions:
          type: array
          items:
            $ref: '#/components/schemas/KeyPermission'
          description: >-
            The permissions on keys, including what is left of a grant that was changed with etcd's tools.
    # Only a reference: in Go, a generated type of this name would collide with the constructor of Token.
    NewToken:
      $ref: '#/components/schemas/TokenRequest'
    TokenRequest:
      type: object
      description: A request for an API token.
      required: [name]
      properties:
        pipeline: {type: boolean, description: 'With `role`: its change requests count as those of its creator, and need one approval instead of two.'}
        name:
          type: string
          description: >-
            The name: 1 to 128 letters, digits and characters out of `._@-`.
        user:
          type: string
          description: >-
            The user that the token acts as.
        role:
          type: string
          description: >-
            The role that the token has.
        namespace:
          type: string
          description: >-
            The namespace of Eureka and Consul requests that name none. It grants nothing. Default: `public`.
        group:
          type: string
          description: >-
            The group of those requests. Default: `DEFAULT_GROUP`.
        ttl:
          type: string
          description: >-
            The lifetime, such as `90d` or `720h`. Default: no expiry.
        token:
          type: string
          description: >-
            An existing value to import: 16 to 256 printable ASCII characters, without spaces and colons.
            Default: a random value.
    Token:
      type: object
      description: An API token.
      properties:
        createdBy: {type: string, description: The user who created the token. Absent for a personal token.}
        creator: {type: string, description: 'The same user, only for a pipeline token or a token of a namespace administrator.'}
        pipeline: {type: boolean, description: Whether its change requests count as those of its creator.}
        name:
          type: string
          description: >-
            The token name.
        user:
          type: string
          description: >-
            The user that the token acts as.
        role:
          type: string
          description: >-
            The role that the token has.
        namespace:
          type: string
          description: >-
            The namespace of Eureka and Consul requests that name none. It grants nothing. Default: `public`.
        group:
          type: string
          description: >-
            The group of those requests. Default: `DEFAULT_GROUP`.
        created:
          type: string
          format: date-time
          description: >-
            The time of creation.
        expires:
          type: string
          format: date-time
          description: >-
            The time of expiry. Absent if the token does not expire.
        expired:
          type: boolean
          description: >-
            Whether the token has expired. Absent if it does not expire.
        expiresSoon:
          type: boolean
          description: >-
            Whether the token is valid and expires within 7 days. Absent if it does not expire.
        lastUsed:
          type: string
          format: date-time
          description: >-
            The time of the last use, which includes an open stream. Uses on other members can take about a minute to
            appear. Absent if no use is recorded.
        token:
          type: string
          description: >-
            The generated value. Only the response that creates the token has it.
    Tokens:
      type: object
      description: A list of API tokens.
      properties:
        tokens:
          type: array
          items:
            $ref: '#/components/schemas/Token'
          description: >-
            The tokens, ordered by name.
    AnonymousRole:
      type: object
      description: The role of callers without credentials.
      required: [role]
      properties:
        role:
          type: string
          description: >-
            The role name. It cannot be `root`.
    TargetGroup:
      type: object
      description: The Prometheus target of each instance.
      properties:
        targets:
          type: array
          items:
            type: string
          description: The address of the instance.
        labels:
          type: object
          additionalProperties:
            type: string
          description: The labels.
    Watchers:
      type: object
      description: The watchers of a service.
      properties:
        watchers:
          type: array
          items:
            $ref: '#/components/schemas/Watcher'
          description: The watchers.
    Watcher:
      type: object
      description: A connection that is notified of changes.
      properties:
        user:
          type: string
          description: The user, if known.
        address:
          type: string
          description: The client address.
        revision:
          type: integer
          format: int64
          description: The store revision that the watcher has reached.
        member:
          type: string
          description: The name of the member that reports it.
    DocumentPage:
      type: object
      description: A page of documents.
      properties:
        total:
          type: integer
          description: The number of entries on all pages.
        counts:
          type: object
          additionalProperties:
            type: integer
          description: The number of entries in each state, before the filter `state`.
        groups:
          type: array
          items:
            type: string
          description: The first 1000 groups, before all filters.
        documents:
          type: array
          items:
            $ref: '#/components/schemas/Document'
          description: The documents, without content.
    ClientPage:
      type: object
      description: A page of the clients of a document.
      properties:
        total:
          type: integer
          description: The number of entries on all pages.
        counts:
          type: object
          additionalProperties:
            type: integer
          description: The number of entries in each state, before the filter `state`.
        clients:
          type: array
          items:
            $ref: '#/components/schemas/DocumentReader'
          description: The clients.
        missingMembers:
          type: integer
          description: The number of members that did not report their clients.
        restricted:
          type: boolean
          description: Whether the list is empty because the caller may not write the document.
    HistoryPage:
      type: object
      description: A page of changes.
      properties:
        revision:
          type: integer
          format: int64
          description: The last revision that the list covers.
        compactedRevision:
          type: integer
          format: int64
          description: Where the list starts, if earlier changes were compacted.
        total:
          type: integer
          description: The number of entries on all pages.
        counts:
          type: object
          additionalProperties:
            type: integer
          description: The number of changes of each kind, before the filters `type` and `kind`.
        changes:
          type: array
          items:
            $ref: '#/components/schemas/HistoryEntry'
          description: The changes.
    HistoryEntry:
      type: object
      description: A change of an instance or document.
      properties:
        revision:
          type: integer
          format: int64
          description: The store revision.
        atMillis:
          type: integer
          format: int64
          description: The time, in Unix milliseconds.
        type:
          type: string
          description: '`instance` or `document`.'
        kind:
          type: string
          description: A value of the parameter `kind`.
        namespace:
          type: string
          description: The namespace.
        group:
          type: string
          description: The group.
        name:
          type: string
          description: The service or document.
        instance:
          type: string
          description: The ID of the instance.
        version:
          type: integer
          format: int64
          description: The version of the document.
        why:
          type: string
          description: The reason or comment.
        by:
          type: string
          description: The user, if known, and the client address.
    RegistrySummary:
      type: object
      description: The health of the services.
      properties:
        revision:
          type: integer
          format: int64
          description: The store revision of this state.
        services:
          type: array
          items:
            $ref: '#/components/schemas/ServiceHealth'
          description: The services that have instances.
        lost:
          type: array
          items:
            $ref: '#/components/schemas/LostService'
          description: The services that have recently lost all instances.
        total:
          type: integer
          description: The number of entries on all pages.
        counts:
          type: object
          additionalProperties:
            type: integer
          description: The number of entries in each state, before the filter `state`.
        groups:
          type: array
          items:
            type: string
          description: The first 1000 groups, before all filters.
        instances:
          type: integer
          description: The instances of the services in `counts`.
        available:
          type: integer
          description: Those of them that are available.
        outOfService:
          type: integer
          description: Those of them that were taken out of service.
    ServiceHealth:
      type: object
      description: The instance counts of a service.
      properties:
        namespace:
          type: string
          description: The namespace.
        group:
          type: string
          description: The group.
        service:
          type: string
          description: The service name.
        instances:
          type: integer
          description: The number of instances.
        available:
          type: integer
          description: The number that can receive requests.
        silent:
          type: integer
          description: Those of them that are silent, and are offered because the service has too few live instances.
        outOfService:
          type: integer
          description: The number that are out of service.
        warningChecks:
          type: integer
          description: The number of checks with a warning.
        zones:
          type: object
          additionalProperties:
            type: integer
          description: The number of instances by zone.
        versions:
          type: object
          additionalProperties:
            type: integer
          description: The number of instances by the metadata entry `version`.
        protocols:
          type: object
          additionalProperties:
            type: integer
          description: The number of instances by protocol.
        state:
          type: string
          description: 'In a page: `lost`, `unavailable` (no live instance), `degraded` or `healthy`.'
        lostMillis:
          type: integer
          format: int64
          description: In a page, when a lost service lost its last instance, in Unix milliseconds.
    LostService:
      type: object
      description: A service that has lost all instances.
      properties:
        namespace:
          type: string
          description: The namespace.
        group:
          type: string
          description: The group.
        service:
          type: string
          description: The service name.
        lostMillis:
          type: integer
          format: int64
          description: When it lost the last one, in Unix milliseconds.
    ServiceNamespaces:
      type: object
      description: The namespaces that have services.
      properties:
        namespaces:
          type: array
          items:
            $ref: '#/components/schemas/ServiceNamespace'
          description: The namespaces.
    ServiceNamespace:
      type: object
      description: The size of a namespace in the registry.
      properties:
        namespace:
          type: string
          description: The namespace.
        services:
          type: integer
          description: The number of services.
        instances:
          type: integer
          description: The number of instances.
    ReportedValues:
      type: object
      description: The values of an instance before overrides.
      properties:
        status:
          allOf:
            - $ref: '#/components/schemas/Status'
          description: The status.
        weight:
          type: number
          format: double
          description: The weight.
        zone:
          type: string
          description: The zone.
        metadata:
          type: object
          additionalProperties:
            type: string
          description: The metadata.
    NamespaceBrake:
      type: object
      description: The state of self-preservation in one namespace.
      properties:
        namespace:
          type: string
          description: The namespace.
        held:
          type: integer
          description: The number of instances whose removal is suspended.
        of:
          type: integer
          description: The number of instances that can be removed automatically.
        sinceMillis:
          type: integer
          format: int64
          description: When it started, in Unix milliseconds.
        activeSeconds:
          type: integer
          description: How long it has been active.
    ReleasedDocument:
      type: object
      description: A document that a release has published.
      properties:
        namespace:
          type: string
          description: The namespace.
        group:
          type: string
          description: The group.
        name:
          type: string
          description: The document name.
        version:
          type: integer
          format: int64
          description: The version number.
    DocumentChanges:
      type: object
      description: Recent changes of documents.
      properties:
        compactedRevision:
          type: integer
          format: int64
          description: The oldest revision that is kept. Present only if the requested time is earlier.
        changes:
          type: array
          items:
            $ref: '#/components/schemas/Document'
          description: The new versions, without content.
    DocumentClients:
      type: object
      description: The clients of a document.
      properties:
        readers:
          type: array
          items:
            $ref: '#/components/schemas/DocumentReader'
          description: The clients that have read it.
        watchers:
          type: array
          items:
            $ref: '#/components/schemas/Watcher'
          description: The connections that watch it.
    DocumentReader:
      type: object
      description: The last read of a document by one client.
      properties:
        client:
          type: string
          description: The client name.
        address:
          type: string
          description: The client address.
        version:
          type: integer
          format: int64
          description: The version that it received.
        atMillis:
          type: integer
          format: int64
          description: The time, in Unix milliseconds.
        member:
          type: string
          description: The name of the member that reports it.
        state:
          type: string
          description: 'In a page: `outdated`, `canary` or `current`.'
        watching:
          type: boolean
          description: In a page, whether a connection from its address watches the document.
    Validation:
      type: object
      description: The result of a syntax check.
      properties:
        valid:
          type: boolean
          description: Whether the text is valid.
        problem:
          type: string
          description: The error, if the text is invalid.
    Namespaces:
      type: object
      description: The namespaces that have a description, or have or had documents and were not deleted.
      properties:
        namespaces:
          type: array
          items:
            description: A name or a `Namespace`.
          description: The names. With `details`, each item is a `Namespace` instead.
    NamespaceDeletion:
      type: object
      description: What was deleted, or would be.
      properties:
        applied:
          type: boolean
          description: False for a preview.
        plan:
          type: string
          description: Identifies these documents and their versions.
        documents:
          type: array
          items:
            $ref: '#/components/schemas/Document'
          description: The `namespace`, `group` and `document` of each document.
    TransferredDocument:
      type: object
      description: One document of an import or clone.
      properties:
        namespace:
          type: string
          description: The namespace.
        group:
          type: string
          description: The group.
        document:
          type: string
          description: The document name.
        targetVersion: {type: integer, format: int64, description: 'The version that the target had; 0 if none.'}
        outcome:
          type: string
          enum: [new, changed, unchanged, skipped, conflict]
          description: The effect on the target.
        differences:
          type: array
          items:
            type: string
          description: The parts that differ, if any.
        notes:
          type: array
          items:
            type: string
          description: Remarks about the document, if any.
        diff: {type: string, description: 'The unified diff with secrets masked, if it was requested.'}
    Comparison:
      type: object
      description: The differences between two namespaces or groups.
      properties:
        same:
          type: integer
          description: The number of equal documents.
        documents:
          type: array
          items:
            $ref: '#/components/schemas/ComparedDocument'
          description: All other documents.
    ComparedDocument:
      type: object
      description: A document that differs between source and target.
      properties:
        namespace:
          type: string
          description: The namespace.
        group:
          type: string
          description: The group.
        document:
          type: string
          description: The document name.
        state:
          type: string
          enum: [only-source, only-target, different]
          description: Where the document exists.
        sourceVersion:
          type: integer
          format: int64
          description: The version in the source, if any.
        targetVersion:
          type: integer
          format: int64
          description: The version in the target, if any.
        differences:
          type: array
          items:
            type: string
          description: The parts that differ, if any.
    SearchResult:
      type: object
      description: The documents that match a search.
      properties:
        documents:
          type: array
          items:
            $ref: '#/components/schemas/SearchMatch'
          description: The matches.
    SearchMatch:
      type: object
      description: A matching document, without content.
      properties:
        namespace:
          type: string
          description: The namespace.
        group:
          type: string
          description: The group.
        document:
          type: string
          description: The document name.
        <<: *version
        lineCount:
          type: integer
          description: The number of matching lines.
        lines:
          type: array
          items:
            $ref: '#/components/schemas/MatchingLine'
          description: The first 10 of them.
    MatchingLine:
      type: object
      description: A line that contains the search text.
      properties:
        line:
          type: integer
          description: The line number.
        text:
          type: string
          description: An excerpt of the line.
        gray:
          type: boolean
          description: Whether the line is in the canary release.
    Diagnosis:
      type: object
      description: The problems of the cluster.
      properties:
        findings:
          type: array
          items:
            $ref: '#/components/schemas/Finding'
          description: The problems. Empty if there are none.
    Finding:
      type: object
      description: A problem of the cluster.
      properties:
        problem:
          type: string
          description: What is wrong.
        remedy:
          type: string
          description: What to do.
    SlowCalls:
      type: object
      description: Recent slow requests.
      properties:
        calls:
          type: array
          items:
            $ref: '#/components/schemas/SlowCall'
          description: The requests.
    SlowCall:
      type: object
      description: A slow request.
      properties:
        atMillis:
          type: integer
          format: int64
          description: The time, in Unix milliseconds.
        tookMillis:
          type: integer
          format: int64
          description: The duration.
        because:
          type: string
          description: The cause of the delay.
        call:
          type: string
          description: The request.
        user:
          type: string
          description: The user, if known.
        address:
          type: string
          description: The client address.
        member:
          type: string
          description: The name of the member that reports it.
    Times:
      type: object
      description: The revision at a time, or the times of revisions.
      properties:
        revision:
          type: integer
          format: int64
          description: The revision. Absent if `revisions` is given.
        millis:
          type: array
          items:
            type: integer
            format: int64
          description: The time of each of `revisions` in Unix milliseconds, accurate to 1 second, or 0 if unknown.
    GroupMapping:
      type: object
      description: A role of a group.
      required: [group, role]
      properties:
        group: {type: string, description: "The group, as the identity provider names it."}
        role: {type: string, description: "The role."}
    GroupMappings:
      type: object
      description: The roles of groups.
      required: [mappings]
      properties:
        mappings: {type: array, items: {$ref: '#/components/schemas/GroupMapping'}, description: "The mappings, by role."}
    NamespaceAccess:
      type: object
      description: Who has access to the services or documents of a namespace.
      required: [namespace, enforced, holders]
      properties:
        namespace: {type: string, description: "The namespace."}
        enforced: {type: boolean, description: "False while authentication is disabled."}
        holders: {type: array, items: {$ref: '#/components/schemas/AccessHolder'}, description: "By kind and name."}
    AccessHolder:
      type: object
      description: A user, group or role token.
      required: [name, kind, state, grants, roles, groups]
      properties:
        name: {type: string, description: "The name."}
        kind: {type: string, description: "`user`, `sso`, `group`, `token` or `anonymous`."}
        state: {type: string, description: "`active`, `suspended` or `expired`."}
        grants: {type: array, items: {type: string}, description: "Such as `write namespace:orders`, `read keys` or `root`."}
        roles: {type: array, items: {type: string}, description: "The roles with these grants."}
        groups: {type: array, items: {type: string}, description: "The person's groups with these roles."}
    ExternalUser:
      type: object
      description: A person of the identity provider.
      required: [name, issuer, subject, confirmed, refreshable, refused, groups, roles]
      properties:
        name: {type: string, description: "The user name."}
        issuer: {type: string, description: "The provider."}
        subject: {type: string, description: "The person's ID at the provider."}
        confirmed: {type: string, format: date-time, description: "The last stored confirmation by the provider."}
        refreshable: {type: boolean, description: "Whether a usable refresh token is stored."}
        suspended: {type: boolean, description: "Whether the person has no access until the next confirmation."}
        refused: {type: boolean, description: "Whether the provider has refused the refresh token."}
        groups: {type: array, items: {type: string}, description: "The groups."}
        roles: {type: array, items: {type: string}, description: "The user's own roles and those of its groups."}
    ExternalUsers:
      type: object
      description: The single sign-on users.
      required: [users]
      properties:
        users: {type: array, items: {$ref: '#/components/schemas/ExternalUser'}, description: "The users, by name."}
    SignInCredentials:
      type: object
      description: A user name and password, or an API token.
      required: [password]
      properties:
        name: {type: string, description: The user name. An API token needs none.}
        password: {type: string, description: The password or API token.}
    SignInSession:
      type: object
      description: A sign-in. Unless it is active, it has only a state.
      required: [state]
      properties:
        state:
          type: string
          description: >-
            `active`, `none`, `unknown`, or why the session has ended: `signed_out`, `expired`, `password_changed`,
            `user_deleted`, `token_revoked`, `removed_at_provider`, `ended_by_administrator`, `too_many_sessions` or
            `authentication_disabled`.
        user: {type: string, description: The user that the session acts as.}
        address: {type: string, description: The address of the client that signed in.}
        created: {type: string, format: date-time, description: The time of the sign-in.}
        expires: {type: string, format: date-time, description: When the session expires.}
        token: {type: string, description: The bearer token. It is returned only once.}
    SignInSessions:
      type: object
      description: The active sessions of a user.
      required: [sessions]
      properties:
        sessions:
          type: array
          description: Oldest first.
          items:
            $ref: '#/components/schemas/SignInSession'
    SsoSettings:
      type: object
      description: The single sign-on settings of a member.
      required: [enabled, redirectUrl]
      properties:
        enabled: {type: boolean, description: "Whether a provider is configured."}
        redirectUrl: {type: string, description: "The value of `--oidc-redirect-url`."}
    SsoAttempt:
      type: object
      description: One sign-in of a browser tab.
      required: [secret, consoleUrl]
      properties:
        secret: {type: string, description: "At least 32 random characters that only the tab knows."}
        consoleUrl: {type: string, description: "The console's URL."}
        response: {type: string, description: "The query with which the provider returned the browser."}
    SsoRedirect:
      type: object
      description: An authorization request.
      required: [url]
      properties:
        url: {type: string, description: "Its URL at the provider."}
    DevicePrompt:
      type: object
      description: A started device flow.
      required: [deviceCode, userCode, url, expiresSeconds, intervalSeconds]
      properties:
        deviceCode: {type: string, description: "The secret for polling."}
        userCode: {type: string, description: "The code that the person confirms."}
        url: {type: string, description: "The page that the person opens."}
        expiresSeconds: {type: integer, description: "The lifetime of the codes."}
        intervalSeconds: {type: integer, description: "The time between polls."}
    DevicePoll:
      type: object
      description: A poll of the device flow.
      required: [deviceCode]
      properties:
        deviceCode: {type: string, description: "The code from the start of the flow."}
    AnonymousRoles:
      type: object
      description: The roles of callers without credentials.
      properties:
        roles:
          type: object
          additionalProperties:
            type: string
          description: The role of each protocol that has one.
    Problem:
      type: object
      description: The response to a failed request.
      properties:
        error:
          type: string
          description: The error message.
    ServiceCounts:
      type: object
      description: A service with its instance counts.
      properties:
        service:
          type: string
          description: The service name.
        group:
          type: string
          description: The group.
        instances:
          type: integer
          description: The number of registered instances.
        available:
          type: integer
          description: The number of instances that can receive requests.
    ChangedInstance:
      type: object
      description: An instance at two points in time.
      properties:
        before:
          allOf:
            - $ref: '#/components/schemas/Instance'
          description: The instance at the start.
        after:
          allOf:
            - $ref: '#/components/schemas/Instance'
          description: The instance at the end.
    SubscribedService:
      type: object
      description: A service to follow.
      properties:
        namespace:
          type: string
          description: 'The namespace. Default: `public`.'
        group:
          type: string
          description: 'The group. Default: `DEFAULT_GROUP`.'
        service:
          type: string
          description: The service name.
        after:
          type: integer
          format: int64
          description: The revision of the client's last `commit`. Instances that have not changed since are only listed.
      required: [service]
    SubscribedDocument:
      type: object
      description: A document to follow.
      properties:
        namespace:
          type: string
          description: 'The namespace. Default: `public`.'
        group:
          type: string
          description: 'The group. Default: `DEFAULT_GROUP`.'
        name:
          type: string
          description: The document name.
        md5:
          type: string
          description: The digest of the content that the client has. That content is not sent again.
      required: [name]
    InstanceUpdate:
      type: object
      description: The overrides that a release sets on an instance.
      properties:
        namespace:
          type: string
          description: 'The namespace. Default: `public`.'
        group:
          type: string
          description: 'The group. Default: `DEFAULT_GROUP`.'
        service:
          type: string
          description: The service name.
        id:
          type: string
          description: The instance ID.
        status:
          type: string
          description: The status override. `null` removes it.
          nullable: true
        weight:
          type: number
          format: double
          description: The weight override.
        zone:
          type: string
          description: The zone override.
        metadata:
          type: object
          additionalProperties:
            type: string
            nullable: true
          description: The metadata entries to add or replace. An entry with the value `null` is hidden.
      required: [service, id]
    DocumentUpdate:
      type: object
      description: A document that a release publishes.
      properties:
        namespace:
          type: string
          description: 'The namespace. Default: `public`.'
        group:
          type: string
          description: 'The group. Default: `DEFAULT_GROUP`.'
        name:
          type: string
          description: The document name.
        type:
          type: string
          description: 'The format. Default: the format that the extension of the name indicates.'
        content:
          type: string
          description: The new content.
        known:
          type: integer
          format: int64
          description: Applies the release only if this is the current version of the document.
        description: {type: string, description: The new description.}
        tags: {type: string, description: 'The new tags, separated by commas.'}
        application: {type: string, description: The new application name.}
      required: [name, content]
    DocumentDeletion:
      type: object
      description: A document that a release deletes, with its canary release.
      properties:
        namespace: {type: string, description: 'The namespace. Default: `public`.'}
        group: {type: string, description: 'The group. Default: `DEFAULT_GROUP`.'}
        name: {type: string, description: The document name.}
        known:
          type: integer
          format: int64
          description: Applies the release only if this is the current version of the document.
        knownCanary:
          type: integer
          format: int64
          description: Applies the release only if this is the version of the canary release; 0 for none.
      required: [name]
    Member:
      type: object
      description: The status of a member.
      properties:
        id:
          type: string
          description: The member ID, in hexadecimal.
        name:
          type: string
          description: The member name.
        answers:
          type: boolean
          description: Whether the member responded.
        isSelf:
          type: boolean
          description: Whether it is the member that serves this request.
        isLearner:
          type: boolean
          description: Whether the member is a learner (non-voting member).
        clientURLs:
          type: array
          items:
            type: string
          description: The client URLs.
        peerURLs:
          type: array
          items:
            type: string
          description: The peer URLs.
        leader:
          type: string
          description: The ID of the leader that this member knows, in hexadecimal.
        term:
          type: integer
          format: int64
          description: The Raft term.
        applied:
          type: integer
          format: int64
          description: The index of the last applied log entry.
        behind:
          type: integer
          format: int64
          description: How many log entries this member lags behind the most up-to-date member that
            responded.
        revision:
          type: integer
          format: int64
          description: The store revision.
        storeBytes:
          type: integer
          format: int64
          description: The size of the store.
        freeBytes:
          type: integer
          format: int64
          description: The free disk space. 0 if it is unknown.
        otherHistoryBackups:
          type: integer
          format: int32
          description: The number of backups of another cluster in `--backup-dir`, if this cluster was created empty.
        isInRepair:
          type: boolean
          description: Whether the member started with an empty, restored or damaged disk, and has not caught up yet.
        version:
          type: string
          description: The server version.
        startedMillis:
          type: integer
          format: int64
          description: When the member started, in Unix milliseconds.
        clockMillis:
          type: integer
          format: int64
          description: The current time on the member's clock, in Unix milliseconds.
        alarms:
          type: array
          items:
            type: string
          description: The active alarms.
        failingSsoChecks: {allOf: [{$ref: '#/components/schemas/FailingSsoChecks'}], description: 'Absent if no check fails.'}
        failingJobs:
          type: array
          items:
            $ref: '#/components/schemas/FailingJob'
          description: The leader jobs that keep failing or hang on this member.
    FailingSsoChecks:
      type: object
      description: The single sign-on users whom a member cannot confirm.
      required: [users, suspended, seconds]
      properties:
        users: {type: integer, description: 'Their number.'}
        suspended: {type: integer, description: 'How many have lost access.'}
        seconds: {type: integer, format: int64, description: 'The age of the oldest failure.'}
        cause: {type: string, description: 'Its user and cause. Only for the root role.'}
    FailingJob:
      type: object
      description: A leader job that keeps failing or hangs.
      properties:
        name:
          type: string
          description: The name of the job.
        seconds:
          type: integer
          format: int64
          description: For how long it has been failing.
        cause:
          type: string
          description: The latest failure. Absent unless the caller has the root role.
    MemberSamples:
      type: object
      description: Recent statistics of a member.
      properties:
        id:
          type: string
          description: The member ID, in hexadecimal.
        name:
          type: string
          description: The member name.
        answers:
          type: boolean
          description: Whether the member responded. If not, the arrays are absent.
        seconds:
          type: array
          items:
            type: integer
            format: int64
          description: The time of the sample, in Unix seconds.
        writes:
          type: array
          items:
            type: number
            format: double
          description: The log entries applied per second.
        syncMillis:
          type: array
          items:
            type: number
            format: double
          description: The average duration of a disk sync.
        longestSyncMillis:
          type: array
          items:
            type: number
            format: double
          description: The longest duration of a disk sync.
        behind:
          type: array
          items:
            type: integer
            format: int64
          description: The number of committed log entries that are not yet applied.
        storeBytes:
          type: array
          items:
            type: integer
            format: int64
          description: The size of the store.
    KeyRange:
      type: object
      description: A range of keys.
      properties:
        key:
          type: string
          format: byte
          description: >-
            The first key, in base64.
        rangeEnd:
          type: string
          format: byte
          description: >-
            The key after the last one, in base64. A single zero byte means that there is no end.
    KeyPermission:
      type: object
      description: A permission on keys.
      properties:
        key:
          type: string
          description: >-
            The first key.
        rangeEnd:
          type: string
          description: >-
            The key after the last one. Empty for a single key.
        access:
          type: string
          enum: [read, write, readwrite]
          description: >-
            The permission type, as in etcd.
    ConsulNode:
      type: object
      description: The node on which an instance was registered.
      properties:
        name:
          type: string
          description: The node name.
        address:
          type: string
          description: The address of the node at that time.
        serviceId:
          type: string
          description: The ID on the node, if it differs from the instance ID.
        byAgent:
          type: boolean
          description: Whether the node registered the instance itself.
        inheritsAddress:
          type: boolean
          description: Whether the instance uses the address of the node.
    Silence:
      type: object
      description: The time without heartbeats after which an instance is unavailable.
      properties:
        afterSeconds:
          type: integer
          format: int64
          description: The time.
        isOver:
          type: boolean
          description: Whether it has passed.
