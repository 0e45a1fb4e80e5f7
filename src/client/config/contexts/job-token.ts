import { delay, TimeLimit, type Clock } from '#base/clock.js'
import { invalid, messageOf, unavailable } from '#base/errors.js'

export const tokenVariable = 'SKEP_ID_TOKEN'
const timeoutMs = 10_000
/** GitHub's endpoint fails now and then, also with 403 for a job that has only just started. */
const triesMax = 3
const retryAfterMs = 2_000

/** How a CI job proves who it is. */
export interface JobToken {
  /** Only this job knows it. */
  secret: string
  /** Whether `read` gives a new token each time. */
  isRenewable: boolean
  read(): Promise<string>
}

/** Throws `invalid` with the remedy if the job has no token. */
export function findJobToken(environment: NodeJS.ProcessEnv, audience: string, clock: Clock): JobToken {
  // GitLab puts a token into each variable that the job lists under `id_tokens`.
  const given = environment[tokenVariable]?.trim()
  if (given) return { secret: given, isRenewable: false, read: async () => given }
  const { ACTIONS_ID_TOKEN_REQUEST_URL: url, ACTIONS_ID_TOKEN_REQUEST_TOKEN: secret } = environment
  if (url && secret) {
    const address = `${url}&audience=${encodeURIComponent(audience)}`
    return { secret, isRenewable: true, read: () => requestFromGitHub(address, secret, environment, clock) }
  }
  throw invalid(`this job has no ID token: ${adviceFor(environment)}`)
}

function adviceFor({ GITHUB_ACTIONS, GITLAB_CI }: NodeJS.ProcessEnv): string {
  if (GITHUB_ACTIONS) return 'give it the permission "id-token: write". Pull requests from forks never get it'
  if (GITLAB_CI) return `add "id_tokens: {${tokenVariable}: {aud: $SKEP_SWARM}}" to it`
  return `set ${tokenVariable}, or unset SKEP_SWARM and sign in with "skep context login"`
}

/** GitHub's "OpenID Connect reference", under "Methods for requesting the OIDC token". */
async function requestFromGitHub(
  url: string,
  secret: string,
  environment: NodeJS.ProcessEnv,
  clock: Clock,
): Promise<string> {
  for (let tries = 1; ; tries++) {
    try {
      return await requestOnce(url, secret, environment, clock)
    } catch (thrown) {
      const reason = messageOf((thrown as Error).cause ?? thrown).replaceAll(secret, '[hidden]')
      if (tries === triesMax)
        throw unavailable(`cannot get the job's ID token from GitHub: ${reason}. Run the job again`)
    }
    await delay(clock, retryAfterMs)
  }
}

async function requestOnce(url: string, secret: string, environment: NodeJS.ProcessEnv, clock: Clock): Promise<string> {
  // It is loaded on demand, so that the commands of a job that has its key start sooner.
  const { getWithToken } = await import('./sign-in-transport.js')
  using limit = new TimeLimit(clock, timeoutMs, () => new Error('it does not answer'))
  const { status, text } = await getWithToken(url, secret, environment, limit.signal)
  try {
    const { value } = JSON.parse(text) as { value?: unknown }
    if (status === 200 && typeof value === 'string') return value
  } catch {
    // The parser's message would quote the answer.
  }
  throw new Error(`it answers with status ${status}`)
}
