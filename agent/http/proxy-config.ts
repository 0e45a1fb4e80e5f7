import { headersLengthMax } from '#model/http/http-headers.js'
import { idleTimeoutDefaultMs } from '#model/http/http-route.js'
import { headerBytesDefault } from '#model/http/http-settings.js'
import {
  attemptScript,
  attemptScriptFile,
  attemptSettings,
  freshAttemptRules,
  relaySections,
} from './proxy-attempts.js'
import { checkFrontend } from './proxy-checks.js'
import { frontend, type FrontendInput } from './proxy-frontend.js'
import { healthScript, healthScriptFile } from './proxy-health.js'
import { loginScript, loginScriptFile, withLoginSections } from './proxy-logins.js'
import { idOf } from './proxy-maps.js'
import { noAnswerLoadLines, noAnswerScripts } from './proxy-no-answer.js'
import { pageSection, type PageFiles } from './proxy-pages.js'
import { wakeScript, wakeScriptFile } from './proxy-sleep.js'
import { page, section } from './proxy-syntax.js'

// The keywords are from configuration.txt of HAProxy 2.6. All paths are relative to the proxy's directory.

export const adminSocket = 'run/admin.sock'

/** The Lua scripts, by their files. */
export const scripts: Record<string, string> = {
  [attemptScriptFile]: attemptScript,
  [wakeScriptFile]: wakeScript,
  [loginScriptFile]: loginScript,
  [healthScriptFile]: healthScript,
  ...noAnswerScripts,
}

/** An old worker that still has connections after this many reloads is ended. */
const reloadsSurvivedMax = 50

/** Everything that only a reload can change. */
export interface MainConfigInput extends FrontendInput {
  /** The longest idle timeout of any route. HAProxy 2.6 cannot set the client's timeout for a request. */
  clientTimeoutMs: number
  /** The slots whose backends compress. Their own files say so, but a change has to cause a reload. */
  compressingSlots: readonly number[]
  pages: PageFiles
}

export interface MainConfig {
  text: string
  /** `show info` gives it as the description, which says whether a running worker has this text. */
  id: string
}

/** The main file. Routes are entries of maps, which its rules interpret. */
export function renderMainConfig(input: MainConfigInput): MainConfig {
  const sections = [
    section('global', [
      `stats socket unix@${adminSocket} mode 600 level admin`,
      'log stdout len 2048 format raw local0 info info',
      `mworker-max-reloads ${reloadsSurvivedMax}`,
      'fd-hard-limit 131072',
      ...bufferSettings(input),
      // The maps are trees, and the lists are short, so a lookup in this cache costs more than it saves.
      'tune.pattern.cache-size 0',
      // The default keeps only a dozen buffers for each thread, which then trades them with the others all the time.
      '.if version_atleast(2.8)',
      'tune.memory.hot-size 4194304',
      '.endif',
      'ssl-default-bind-options ssl-min-ver TLSv1.2',
      'ssl-load-extra-files none',
      // The default of 64 kB limits an upload over HTTP/2 to 1.3 MB/s at a round trip of 50 ms.
      'tune.h2.initial-window-size 524288',
      '.if version_atleast(3.2)',
      'tune.lua.bool-sample-conversion normal',
      '.endif',
      // HAProxy 2.6 has no locks for a filter that threads share, and cannot mix both kinds of scripts in one request.
      `lua-load-per-thread ${attemptScriptFile}`,
      `lua-load-per-thread ${wakeScriptFile}`,
      `lua-load-per-thread ${loginScriptFile}`,
      `lua-load-per-thread ${healthScriptFile}`,
      ...noAnswerLoadLines,
    ]),
    section('defaults proxy', commonSettings(input.clientTimeoutMs)),
    frontend(input),
    checkFrontend(),
    ...['http', 'https'].map((scheme) =>
      section(`backend handover-${scheme} from proxy`, [
        'option http-server-close',
        'http-request set-log-level silent',
        `server current unix@run/handover-${scheme}.sock send-proxy-v2`,
      ]),
    ),
    pageSection(input.pages),
    ...relaySections(),
    section('defaults kept', [...backendSettings(), ...attemptSettings(input.pages), 'http-reuse always']),
    section('defaults fresh', [
      ...backendSettings(),
      ...freshAttemptRules,
      ...attemptSettings(input.pages),
      'http-reuse never',
      'option http-server-close',
    ]),
  ]
  const body = withLoginSections(sections, input.users).join('\n')
  const id = idOf(body + input.compressingSlots.join() + Object.values(scripts).join())
  return { id, text: `${section('global', [`description ${id}`])}\n${body}` }
}

/**
 * The headers of a message share one buffer with those that the proxy adds, and with HAProxy's index of them. HAProxy copies
 * the whole buffer for each request that it may repeat, so spare room costs CPU. A user's page has to fit too.
 */
function bufferSettings({ settings, headerNames, pages }: MainConfigInput): string[] {
  const indexBytes = 1024
  const addedBytes = 1024 + (headerNames.length > 0 ? headersLengthMax + indexBytes : 0)
  const pageBytes = [...pages.values()].map(({ length }) => length)
  const bytes = Math.max(settings.headerBytesMax ?? headerBytesDefault, ...pageBytes) + indexBytes + addedBytes
  return [`tune.bufsize ${bytes}`, `tune.maxrewrite ${addedBytes}`]
}

function commonSettings(idleTimeoutMs: number): string[] {
  return [
    'mode http',
    // Without it, a request stays open at its task after the client has left. Frontend and backend both need it.
    'option abortonclose',
    // Long enough for one lost SYN.
    'timeout connect 2s',
    ...['client', 'server', 'tunnel'].map((side) => `timeout ${side} ${idleTimeoutMs}`),
    ...([400, 502, 503, 504] as const).map((status) => `http-error ${page(status)}`),
  ]
}

function backendSettings(): string[] {
  return [
    ...commonSettings(idleTimeoutDefaultMs),
    ...['server', 'tunnel'].map(
      (side) => `http-request set-timeout ${side} var(txn.timeout) if { var(txn.timeout) -m found }`,
    ),
  ]
}
