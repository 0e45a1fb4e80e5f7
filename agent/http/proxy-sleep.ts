import { heldForMs } from '#model/services/sleep.js'
import { mapFiles, routeField, routeFlags } from './proxy-maps.js'
import { ownPageRules } from './proxy-pages.js'
import type { ProxyState } from './proxy-state.js'

export const wakeScriptFile = 'wake.lua'
/** It is not in `run`, where the proxy could replace it. */
export const wakeSocketFile = 'wake.sock'

const heldForSeconds = heldForMs / 1_000

/**
 * A request for a service without a serving task writes the service's ID to the daemon's socket, and reads the outcome of
 * its wait. While the daemon is away, it tries again.
 */
export const wakeScript = `local sleepers = Map.new("${mapFiles.sleepers}", Map._str)
core.register_action("wake", { "http-req" }, function(txn)
  local service = txn:get_var("txn.sleeper")
  local deadline = core.now().sec + ${heldForSeconds}
  while sleepers:lookup(service) do
    local left = deadline - core.now().sec
    if left <= 0 then return txn:set_var("txn.wake", "late") end
    local socket, outcome = core.tcp(), nil
    socket:settimeout(left + 1)
    if socket:connect("unix@${wakeSocketFile}") and socket:send(service .. "\\n") then outcome = socket:receive("*l") end
    socket:close()
    if outcome and outcome ~= "" then return txn:set_var("txn.wake", outcome) end
    core.msleep(100)
  end
end)
`

const refusals = {
  failed: 'The service was asleep, and could not be started. Its operator finds the cause with skep service ps.',
  late: `The service has not started within ${heldForSeconds} seconds. Try again in a moment.`,
  crowded: 'Too many requests wait for the service to start. Try again in a moment.',
}

/** The frontend's rules. They come after all that answer a request, and before those that change its path. */
export function wakeRules(): string[] {
  return [
    `set-var(txn.sleeper) ${routeField('serviceId')} if { var(txn.flags) -m sub ${routeFlags.maySleep} }`,
    `lua.wake if { var(txn.sleeper),map_str(${mapFiles.sleepers}) -m found }`,
    ...ownPageRules(`{ var(txn.wake) -m str ${Object.keys(refusals).join(' ')} }`),
    ...Object.entries(refusals).map(
      ([outcome, text]) =>
        `return status 503 content-type text/plain string "503: ${text}\\n" hdr cache-control no-store hdr retry-after 30 if { var(txn.wake) -m str ${outcome} }`,
    ),
    // A worker that was reloaded meanwhile has not heard of the new task. Without a route, the current one gets the request.
    'unset-var(txn.route) if { var(txn.wake) -m found } { stopping }',
    'allow if !routed',
  ]
}

/** The entries of the map `sleepers`: `previous` itself if they are the same. */
export function sleeperEntries(
  { sleepers = new Map() }: ProxyState,
  previous: ReadonlyMap<string, string> | undefined,
): ReadonlyMap<string, string> {
  const ids = [...sleepers.keys()].filter((id: string) => /^[\w-]+$/.test(id))
  return previous?.size === ids.length && ids.every((id) => previous.has(id))
    ? previous
    : new Map(ids.map((id) => [id, '1']))
}
