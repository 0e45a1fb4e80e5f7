import { idleTimeoutDefaultMs } from '#model/http/http-route.js'
import { relayServers, relaySocket } from './proxy-backends.js'
import { mapFiles } from './proxy-maps.js'
import { noAnswerRules, withUploadFilter } from './proxy-no-answer.js'
import { noTaskPageRules, type PageFiles } from './proxy-pages.js'
import { probeRules, probeScript, probeSection } from './proxy-probes.js'
import { page, section } from './proxy-syntax.js'

// HAProxy's own retries have one budget for refused connections and for requests that were delivered, and its log names
// only the last server. So here a backend makes one attempt, at a task that its rules choose. The only servers with a
// weight lead to the relay, a listener of the same process, so that HAProxy's one retry goes there. The relay sends the
// request through the slot's backend again, as the next attempt, and its answer says which tasks it has tried.
//
//   txn.tasks    the tasks that have had their turn, with `+` between and `-` for none. The relay's answer adds its own,
//                and `/STATE` if HAProxy can tell the termination state of a last attempt that failed.
//   txn.attempt  at the relay, the number of earlier attempts. `txn.first` is the ID of the first, and `txn.failed` its task.

const tasksHeader = 'skep-later-tasks'
const attemptsMax = 20
/** A request can be sent again only if one buffer holds all of it. */
const repeatedBodyBytesMax = 4096
/** How long a request waits while none of the tasks accepts connections. */
const acceptWaitSeconds = 10

/**
 * The frontend's line that tells the relay of the first attempt, because a header would also reach the task. The relay
 * appends the number of its own attempt. `%rt` counts requests, and a missing value is `-`.
 */
export const attemptIdLine = 'unique-id-format %b|%[var(txn.tasks)]|%[var(txn.timeout)]|%[date(0,ms)]|%rt'

/**
 * A request that times out, or whose client leaves, gets no answer from the relay. So the relay also keeps its tasks in this
 * map, by the ID of the first attempt, until it answers. The file stays empty.
 */
export const openRetriesFile = 'open-retries.map'
const openRetriesMax = 1000
/** HAProxy's expression for the tasks that `txn.tasks` lacks at the end of a request. */
export const openRetries = `unique-id,map_str(${openRetriesFile})`

/** HAProxy's expression for the task that has answered. */
export const answeringTask = 'var(txn.tasks),field(-1,+),field(1,/)'

const hasNoBody = '!{ req.fhdr(content-length,1) -m found } !{ req.fhdr(transfer-encoding,1) -m found }'
const hasSmallBody = `{ req.hdr_val(content-length) le ${repeatedBodyBytesMax} }`

/** The condition for a request that may use a kept connection, because it can be sent again. */
export const isRepeatable = `{ method GET HEAD OPTIONS } ${hasNoBody}`

/** The frontend's lines for the other requests, given their `use_backend` rule. */
export const otherBackendRules = (rule: string): string[] => [
  `${rule} ${hasSmallBody}`,
  // In HTTP/2, a body needs no header that announces it.
  `${rule} { method GET HEAD OPTIONS DELETE } ${hasNoBody}`,
  ...withUploadFilter(rule),
  rule,
]

const isFirst = '!{ var(txn.attempt) -m found }'
const repeats = '{ var(txn.repeats) -m found }'
const slot = 'var(txn.slot)'
const lookUp = `map_str(${mapFiles.turns})`
const hasTask = '{ var(txn.tasks) -m found }'
const isTroubled = `{ ${slot},in_table(troubled) -m bool }`
const isUnserved = (status: number): string => `{ var(txn.unserved) -m int ${status} }`
const isRelayed = `{ srv_id le ${relayServers.length} }`

/** The settings of all backends with tasks. They come last, because most requests leave the rules early to save CPU. */
export const attemptSettings = (pages: PageFiles): string[] => [
  'balance roundrobin',
  'retries 1',
  'option redispatch 1',
  'retry-on conn-failure empty-response response-timeout',
  // Later versions take headers that break off for junk.
  '.if version_atleast(2.8)',
  'retry-on conn-failure empty-response response-timeout junk-response',
  '.endif',
  // It also makes `timeout connect` apply to checks.
  'timeout check 2s',
  `http-request set-var(txn.tasks) be_name,bytes(1),set-var(txn.slot),concat(=,txn.task),${lookUp}`,
  `http-request allow if ${hasTask} !${isTroubled}`,
  `http-request track-sc2 be_id table turns if !${hasTask} ${isFirst}`,
  `http-request set-var(txn.turn) ${slot},${lookUp}`,
  `http-request set-var(txn.tasks) ${slot},concat(:,txn.turn),${lookUp} if { sc2_http_req_cnt,sub(1),mod(txn.turn),set-var(txn.turn) -m found }`,
  `http-request allow if ${hasTask} !${isTroubled}`,
  'http-request lua.choose',
  ...noTaskPageRules(pages, isUnserved(503)),
  ...([503, 504] as const).map((status) => `http-request return ${page(status)} if ${isUnserved(status)}`),
  `http-response allow unless ${isRelayed}`,
  `http-response set-var(txn.later) res.fhdr(${tasksHeader})`,
  'http-response set-var(txn.tasks) var(txn.tasks),concat(,txn.later)',
  `http-response del-header ${tasksHeader}`,
  `http-response del-map(${openRetriesFile}) %[unique-id]`,
  'http-response set-status 200 if { status 204 } { res.fhdr(grpc-status) -m found }',
]

/** The further rules of the backends that open a connection for each request. */
export const freshAttemptRules = [
  // The idempotent methods of RFC 9110, section 9.2.2. A failed connection is tried again for any method.
  `http-request set-var(txn.repeats) bool(1) if { method GET HEAD OPTIONS DELETE } ${isFirst} ${hasNoBody}`,
  `http-request set-var(txn.repeats) bool(1) if { method GET HEAD OPTIONS DELETE PUT } ${isFirst} ${hasSmallBody}`,
  // A task then gets all of a small request or nothing.
  `http-request wait-for-body time 1h if ${hasSmallBody}`,
  `http-request disable-l7-retry unless ${repeats}`,
  ...noAnswerRules(`!${repeats}`),
  ...probeRules,
]

export function relaySections(): string[] {
  const told = (position: number): string => `fc_pp_unique_id,field(${position},|)`
  return [
    section('backend turns from proxy', ['stick-table type integer size 1m store http_req_cnt']),
    // The slots with a recent failure. Their requests look at the checks first, which is cheaper than the relay.
    section('backend troubled from proxy', ['stick-table type integer size 1m expire 1m']),
    section('frontend relay from proxy', [
      `bind ${relaySocket} mode 600 accept-proxy`,
      'max-session-srv-conns 0',
      'unique-id-format %[var(txn.first)]|%[var(txn.attempt)]',
      'http-request set-var(txn.first) fc_pp_unique_id,field(1,|,5)',
      'http-request set-var(txn.attempt) int(1)',
      `http-request set-var(txn.attempt) ${told(6)},add(1)`,
      `http-request track-sc1 ${told(1)},word(1,kf) table troubled`,
      `http-request set-var(txn.failed) ${told(2)},field(-1,+)`,
      `http-request set-var(txn.timeout) ${told(3)},add(0) if { ${told(3)} -m int gt 0 }`,
      `http-request set-var(txn.started) ${told(4)},add(0)`,
      `http-request return ${page(503)} if { var(txn.attempt) -m int ge ${attemptsMax} }`,
      `http-after-response set-header ${tasksHeader} +%[var(txn.tasks,-)] if { status 101 200: }`,
      '.if version_atleast(3.0)',
      `http-after-response set-header ${tasksHeader} %[res.fhdr(${tasksHeader})]/%[txn.sess_term_state] if { txn.sess_term_state -m end H }`,
      '.endif',
      `http-after-response set-header ${tasksHeader} /sH if ${isUnserved(504)}`,
      // The relay speaks HTTP/1, where only a chunked answer has trailers. A gRPC status without a message has to end
      // with its headers, so it travels as 204, which the backend undoes.
      'http-response allow unless { bc_http_major 2 } { res.fhdr(content-type) -m beg application/grpc }',
      'http-response del-header content-length',
      'http-response set-status 204 if { status 200 } { res.fhdr(grpc-status) -m found } { res.body_size 0 }',
      `use_backend f%[${told(1)},word(1,kf)]`,
    ]),
    probeSection,
  ]
}

export const attemptScriptFile = 'attempts.lua'

/**
 * Keeps the task whose turn it is, if it accepts connections. Otherwise it chooses or waits for one that does, if possible
 * one that the request has not tried.
 * An old worker hears of no new task, so it leaves the choice to the relay of the current one.
 */
export const attemptScript = `local turns = Map.new("${mapFiles.turns}", Map._str)
local held = Map.new("${mapFiles.held}", Map._str)
local openRetries = Map.new("${openRetriesFile}", Map._str)
local lastTurns, retryIds, retryCount = {}, {}, 0

local function recordRetry(id, task)
  retryCount = retryCount + 1
  local place = retryCount % ${openRetriesMax}
  if retryIds[place] then core.del_map("${openRetriesFile}", retryIds[place]) end
  retryIds[place] = id
  core.set_map("${openRetriesFile}", id, (openRetries:lookup(id) or "") .. "+" .. task)
end

local function hasTimedOut(txn)
  return txn.f:date(0, "ms") - txn:get_var("txn.started") + 2 >= (txn:get_var("txn.timeout") or ${idleTimeoutDefaultMs})
end

${probeScript}
local function accepts(txn, slot, task)
  for _, kind in ipairs({ "k", "f" }) do
    local exists, isUp = pcall(txn.sf.srv_is_up, txn.sf, kind .. slot .. "/" .. task)
    if not exists or isUp ~= "1" then return false end
  end
  return not txn:get_var("txn.probes") or passesProbe(txn, turns:lookup(slot .. "@" .. task))
end

local function findTask(txn, slot, count)
  local id, tried = txn:get_var("txn.first"), ""
  if id then tried = txn:get_var("txn.failed") .. (openRetries:lookup(id) or "") end
  local seen, start = {}, lastTurns[slot] or -1
  for task in tried:gmatch("[^+]+") do seen[task] = true end
  for step = 1, count do
    local turn = (start + step) % count
    local task = turns:lookup(slot .. ":" .. turn) or "-"
    if not seen[task] and accepts(txn, slot, task) then
      lastTurns[slot] = turn
      return task
    end
    seen[task] = true
  end
  for task in tried:gmatch("[^+]+") do
    if accepts(txn, slot, task) then return task end
  end
end

core.register_action("choose", { "http-req" }, function(txn)
  local backend = txn.f:be_name()
  local slot, deadline = backend:sub(2), nil
  local attempt = txn:get_var("txn.attempt") or 0
  local planned = attempt == 0 and txn:get_var("txn.tasks")
  if planned and accepts(txn, slot, planned) then return end
  local passed = planned and planned .. "+" or ""
  txn:set_var("txn.tasks", passed .. "-")
  -- The pause gives the checks time to find the tasks that refuse, before the attempts run out.
  if attempt > 2 then core.msleep(100) end
  -- A task that has timed out may still be working on the request.
  local failed = txn:get_var("txn.failed")
  local busy = attempt == 1 and failed ~= "-" and hasTimedOut(txn) and failed
  while true do
    local isHeld = core.now().sec < tonumber(held:lookup(backend) or 0)
    local count = tonumber(turns:lookup(slot) or 0)
    local task = count > 0 and findTask(txn, slot, count) or txn.sf:stopping() == "1" and "-"
    if task then
      if task == busy then return txn:set_var("txn.unserved", 504) end
      if attempt > 0 then recordRetry(txn:get_var("txn.first"), task) end
      return txn:set_var("txn.tasks", passed .. task)
    end
    if count > 0 then
      deadline = deadline or core.now().sec + ${acceptWaitSeconds}
      if core.now().sec > deadline then break end
    elseif not isHeld then break end
    core.msleep(count > 0 and 100 or 20)
  end
  txn:set_var("txn.unserved", 503)
end)
`
