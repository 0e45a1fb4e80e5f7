import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { createInterface } from 'node:readline'
import * as oidc from 'openid-client'
import { anySignal, onAbort } from '#base/abort.js'
import { withTimeout } from '#base/clock.js'
import { messageOf, StatusError, unavailable } from '#base/errors.js'
import { createSignInTransport, readClientTrust } from '#client/config/contexts/sign-in-transport.js'
import { openBrowser } from '#dashboard/server/open-browser.js'
import { showClaim } from '#model/access/claims.js'
import type { IssuerSpecJson, SignInJson } from '#model/access/issuer-json.js'
import { clockToleranceMs } from '#model/access/issuer.js'
import { explainFetchFailure, isCertificateFailure, limitedFetch } from '#registry/limited-fetch.js'
import type { Context } from '../../context.js'

const waitMinutesMax = 10
const callbackPath = '/callback'

type SignInContext = Pick<Context, 'clock' | 'environment' | 'signal' | 'stderr' | 'stdin'>

/** The authorization code flow with PKCE, and a redirect to the loopback interface (RFC 8252, section 7.3). */
export async function signInWithBrowser(
  context: SignInContext,
  issuer: IssuerSpecJson,
  nonce: string,
): Promise<Pick<SignInJson, 'IDToken' | 'AccessToken'>> {
  using transport = createSignInTransport(context.environment)
  const trust = issuer.CACert
    ? { id: 'issuer', insecure: false, ca: [issuer.CACert] }
    : await readClientTrust(context.environment)
  const server = createServer()
  const ended = new AbortController()
  using signal = anySignal(context.signal, ended.signal)
  try {
    const client = { [oidc.clockTolerance]: clockToleranceMs / 1000 }
    const authentication = issuer.PublicSecret ? oidc.ClientSecretPost(issuer.PublicSecret) : oidc.None()
    const configuration = await oidc.discovery(new URL(issuer.URL), issuer.ClientID ?? '', client, authentication, {
      [oidc.customFetch]: limitedFetch(transport, trust),
    })
    await once(server.listen(issuer.RedirectPort ?? 0, '127.0.0.1'), 'listening')
    const redirectUri = `http://127.0.0.1:${(server.address() as AddressInfo).port}${callbackPath}`
    const [state, verifier] = [oidc.randomState(), oidc.randomPKCECodeVerifier()]
    const { href } = oidc.buildAuthorizationUrl(configuration, {
      redirect_uri: redirectUri,
      scope: [...new Set(['openid', ...(issuer.Scopes ?? [])])].join(' '),
      code_challenge: await oidc.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
      state,
      nonce,
    })
    context.stderr.write(`Sign in at this address:\n${href}\n`)
    context.stderr.write('A browser on another machine ends at a page that does not load. Paste its address here.\n')
    openBrowser(href, context.environment, signal)
    const late = (): Error => new Error(`nobody has signed in within ${waitMinutesMax} minutes`)
    const redirect = Promise.race([waitForRedirect(server, state), waitForPaste(context, redirectUri, state, signal)])
    const query = await withTimeout(context.clock, waitMinutesMax * 60_000, redirect, late)
    const tokens = await oidc.authorizationCodeGrant(configuration, new URL(`${redirectUri}?${query}`), {
      pkceCodeVerifier: verifier,
      expectedState: state,
      expectedNonce: nonce,
    })
    return { IDToken: tokens.id_token ?? '', AccessToken: tokens.access_token }
  } catch (thrown) {
    throw explainFailure(issuer, thrown)
  } finally {
    ended.abort()
    server.close()
    server.closeAllConnections()
  }
}

/** Returns the query of the redirect. Any page or program on this machine can send other requests. */
function waitForRedirect(server: Server, state: string): Promise<string> {
  return new Promise((resolve) => {
    server.on('request', ({ url = '' }, response) => {
      const query = queryOf(url, callbackPath, state)
      if (!query) return void response.writeHead(404).end()
      response.once('close', () => resolve(query))
      response
        .writeHead(200, { 'Content-Type': 'text/plain' })
        .end('You can close this page. skep shows the result in your terminal.\n')
    })
  })
}

/** As `waitForRedirect`, for a browser that cannot reach this machine. The code is of no use without PKCE's verifier. */
function waitForPaste(
  { stdin, stderr }: SignInContext,
  redirectUri: string,
  state: string,
  signal: AbortSignal,
): Promise<string> {
  const lines = createInterface({ input: stdin })
  onAbort(signal, () => lines.close())
  return new Promise((resolve) => {
    lines.on('line', (line) => {
      const query = queryOf(line.trim(), redirectUri, state)
      if (query) resolve(query)
      else stderr.write(`Paste the whole address of this sign-in's last page. It begins with ${redirectUri}\n`)
    })
  })
}

/** Undefined unless the address is the redirect of this sign-in. */
function queryOf(address: string, start: string, state: string): string | undefined {
  const query = new URLSearchParams(address.slice(start.length).split('#')[0])
  return address.startsWith(`${start}?`) && query.get('state') === state ? query.toString() : undefined
}

function explainFailure({ Name, CACert }: IssuerSpecJson, thrown: unknown): StatusError {
  const isRefusal = thrown instanceof oidc.AuthorizationResponseError || thrown instanceof oidc.ResponseBodyError
  if (!isRefusal) {
    const failure = `cannot sign in at issuer ${Name}: ${showClaim(explainFetchFailure(thrown))}`
    const advice = ". Add its CA to this system's store, or name the CA's file in SSL_CERT_FILE"
    return unavailable(!CACert && isCertificateFailure(thrown) ? failure + advice : failure)
  }
  const reason = showClaim(thrown.error_description ?? messageOf(thrown))
  const refusal = `issuer ${Name} has refused the sign-in (${showClaim(thrown.error)}): ${reason}`
  const advice = `. An admin can choose other scopes with "skep issuer update ${Name} --scope SCOPE"`
  return new StatusError('unauthorized', thrown.error === 'invalid_scope' ? refusal + advice : refusal)
}
