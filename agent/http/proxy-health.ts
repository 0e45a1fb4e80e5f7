import { healthPath } from '#model/http/http-route.js'
import { familyOf } from '#model/networks/address-text.js'
import { witnessesMax } from './health-witnesses.js'
import { mapFiles } from './proxy-maps.js'
import { probeSocket } from './proxy-probes.js'
import type { ProxyState } from './proxy-state.js'

// The proxy itself probes the witnesses when it is asked, on the path that requests take. So the answer needs neither a
// manager nor the daemon, and costs nothing in a swarm without a load balancer. Anybody may ask, so requests share one probe.

/** Hardly anything listens on the discard port (RFC 863), so the task's kernel answers, however its program fares. */
const closedPort = 9
/** Shorter than the `timeout connect` of the probes' listener, so that only a refusal ends a probe earlier. */
const attemptMs = 600
const resultValidMs = 1_000
/** With HAProxy 3.2, a silent attempt was measured to take a little over a second, despite its timeout. */
const attemptMaxMs = 1_100
/** HAProxy may end a script with its request. After this time, the waiting requests give up, and the next one probes. */
const probeMaxMs = (witnessesMax + 2) * attemptMaxMs

export const healthScriptFile = 'health.lua'

/** The last attempt takes the route's port, because a task with a firewall of its own answers only there. */
export const healthScript = `local node = Map.new("${mapFiles.node}", Map._str)
local last, probeBeganMs = { atMs = 0, untilMs = 0 }, 0

local function isRefused(txn, address)
  local socket, startMs = core.tcp(), txn.f:date(0, "ms")
  socket:settimeout(${attemptMs / 1000})
  local isSent = socket:connect("${probeSocket}")
    and socket:send(("PROXY TCP4 %s %s 1 ${closedPort}\\r\\n"):format(address, address))
  if isSent then socket:receive(1) end
  socket:close()
  return isSent and txn.f:date(0, "ms") - startMs < ${attemptMs - 50}
end

local function accepts(address, port)
  local socket = core.tcp()
  socket:settimeout(${attemptMs / 1000})
  local isOpen = socket:connect(address, tonumber(port))
  socket:close()
  return isOpen
end

local function reachesAny(txn, list)
  local witnesses = {}
  for address, port in list:gmatch("([%d.]+):(%d+)") do witnesses[#witnesses + 1] = { address, port } end
  for attempt = 0, math.max(1, #witnesses - 1) do
    if isRefused(txn, witnesses[attempt % #witnesses + 1][1]) then return true end
  end
  return accepts(table.unpack(witnesses[1]))
end

local function isProbing(txn)
  local ageMs = txn.f:date(0, "ms") - probeBeganMs
  return ageMs >= 0 and ageMs < ${probeMaxMs}
end

core.register_action("health", { "http-req" }, function(txn)
  local list, nowMs = node:lookup("witnesses"), txn.f:date(0, "ms")
  if not list then return end
  if isProbing(txn) then
    -- Nobody else waits for witnesses that were silent before.
    local before = last
    while last == before and not last.isCutOff and isProbing(txn) do core.msleep(50) end
  elseif list ~= last.list or nowMs < last.atMs or nowMs >= last.untilMs then
    probeBeganMs = nowMs
    local isCutOff = not reachesAny(txn, list)
    nowMs, probeBeganMs = txn.f:date(0, "ms"), 0
    last = { list = list, isCutOff = isCutOff, atMs = nowMs, untilMs = nowMs + ${resultValidMs} }
  end
  if last.isCutOff then txn:set_var("txn.cut_off", true) end
end)
`

const asksForHealth = `{ var(txn.path) -m str ${healthPath} }`
const nodeIs = (key: string): string => `{ str(${key}),map_str(${mapFiles.node}) -m found }`
const answer = (status: number, text: string): string =>
  `return status ${status} content-type text/plain string "${text}\\n" hdr cache-control no-store if ${asksForHealth}`

/** Load balancers ask under any name, and so often that their checks would fill the log. */
export const healthRules = [
  `set-log-level silent if ${asksForHealth}`,
  `${answer(503, 'drained')} ${nodeIs('drained')}`,
  // Without its device, the host's own firewall refuses the probes, which would pass for an answer.
  `${answer(503, 'cut off')} ${nodeIs('unplugged')}`,
  `lua.health if ${asksForHealth}`,
  `${answer(503, 'cut off')} { var(txn.cut_off) -m found }`,
  answer(200, 'ok'),
]

/** The entries of the map `node`: `previous` itself if they are the same. */
export function nodeEntries(
  { isDrained, isUnplugged, witnesses = [] }: ProxyState,
  previous: ReadonlyMap<string, string> | undefined,
): ReadonlyMap<string, string> {
  const list = witnesses.flatMap(({ address, port }) => (familyOf(address) === 4 ? `${address}:${port}` : [])).join()
  const entries = new Map<string, string>()
  if (isDrained) entries.set('drained', '1')
  if (isUnplugged) entries.set('unplugged', '1')
  if (list !== '') entries.set('witnesses', list)
  const isSame = previous?.size === entries.size && [...entries].every(([key, value]) => previous.get(key) === value)
  return isSame ? previous : entries
}
