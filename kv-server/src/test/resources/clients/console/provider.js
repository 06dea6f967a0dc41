// A real OpenID provider on loopback, whose people, keys and faults a test controls.
const { createHmac, generateKeyPairSync, randomUUID, sign } = require('node:crypto');
const { EventEmitter, once } = require('node:events');
const { createServer } = require('node:https');

const encode = (json) => Buffer.from(JSON.stringify(json)).toString('base64url');
const newKey = () => generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey;

/** Emits "refreshed" and "pending" for the matching responses of its token endpoint. */
class TestProvider extends EventEmitter {
  /** The claims of each subject. */
  people = {};
  /** The subject that is at the browser; null declines. */
  current = null;
  /** `claims`, `alg` and `key` replace those of the ID token of a browser's sign-in. */
  fault = null;
  isHanging = false;
  refreshTokens = [];

  constructor(issuer, tls, client) {
    super();
    Object.assign(this, { issuer, client });
    this.server = createServer(tls, (request, response) => this.isHanging || this.handle(request, response));
  }

  start() {
    return once(this.server.listen(new URL(this.issuer).port, '127.0.0.1'), 'listening');
  }

  stop() {
    this.server.close();
    this.server.closeAllConnections();
  }

  /** Replaces the signing key. Grants and tokens stay. */
  async rotateKey() {
    const { Provider } = await import(require.resolve('oidc-provider'));
    Object.assign(this, { key: newKey(), kid: randomUUID() });
    const previous = this.provider;
    // The default pages load fonts from the internet.
    const page = (context, form = '') => { context.body = `<!doctype html>${form}<button form="op.deviceConfirmForm">Continue</button>`; };
    this.provider = new Provider(this.issuer, {
      adapter: previous && ((model) => previous[model].adapter),
      clients: [{ ...this.client, grant_types: ['authorization_code', 'refresh_token', 'urn:ietf:params:oauth:grant-type:device_code'] }],
      jwks: { keys: [{ ...this.key.export({ format: 'jwk' }), kid: this.kid }] },
      claims: { profile: ['preferred_username'], groups: ['groups'] },
      pkce: { required: () => true },
      rotateRefreshToken: true,
      findAccount: (_, sub) => this.people[sub] && { accountId: sub, claims: () => ({ sub, ...this.people[sub] }) },
      renderError: (context, error) => { context.body = JSON.stringify(error); },
      features: {
        devInteractions: { enabled: false },
        deviceFlow: { enabled: true, userCodeInputSource: page, userCodeConfirmSource: page, successSource: page },
      },
    });
    this.provider.use((context, next) => (context.path.startsWith('/interaction/') ? this.interact(context) : next().then(() => this.observe(context))));
    this.handle = this.provider.callback();
  }

  async interact(context) {
    const { params } = await this.provider.interactionDetails(context.req, context.res);
    const grant = new this.provider.Grant({ accountId: this.current, clientId: params.client_id });
    grant.addOIDCScope(params.scope);
    context.redirect(await this.provider.interactionResult(context.req, context.res,
      this.current ? { login: { accountId: this.current }, consent: { grantId: await grant.save() } } : { error: 'access_denied' }));
  }

  observe({ body, oidc }) {
    if (body?.refresh_token) {
      this.refreshTokens.push(body.refresh_token);
    }
    if (body?.error === 'authorization_pending') {
      this.emit('pending');
    } else if (body?.id_token && oidc.params.grant_type === 'refresh_token') {
      this.emit('refreshed');
    } else if (body?.id_token && this.fault) {
      const { claims, alg = 'RS256', key = this.key } = this.fault;
      const text = `${encode({ alg, kid: this.kid })}.${encode({ ...JSON.parse(Buffer.from(body.id_token.split('.')[1], 'base64url')), ...claims })}`;
      const signatures = { none: '', HS256: createHmac('sha256', this.client.client_secret).update(text).digest(), RS256: sign('sha256', Buffer.from(text), key) };
      body.id_token = `${text}.${signatures[alg].toString('base64url')}`;
    }
  }
}

module.exports = { TestProvider, newKey };
