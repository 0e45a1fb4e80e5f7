import { relayServers, relaySocket } from './proxy-backends.js'
import { mapFiles } from './proxy-maps.js'
import { noAnswerRules, noAnswerScript } from './proxy-no-answer.js'
import { page, section } from './proxy-syntax.js'

// HAProxy's own retries have one budget for refused connections and for requests that were delivered, and its log names
// only the last server. So here a backend makes one attempt, at a task that its rules choose. The only servers with a
// weight lead to the relay, a listener of the same process, so that HAProxy's one retry goes there. The relay sends the
// request through the slot's backend again, as the next attempt, and its answer says which tasks it has tried.
//
//   txn.tasks    the tasks that have had their turn, with `+` between and `-` for none. The relay's answer adds its own,
//                and `/STATE` if HAProxy can tell the termination state of a last attempt that failed.
//   txn.attempt  at the relay, the number of earlier attempts.

const tasksHeader = 'skep-later-tasks'
const attemptsMax = 20
/** A request can be sent again only if one buffer holds all of it. */
const repeatedBodyBytesMax = 4096
/** How long a request waits while none of the tasks accepts connections. */
const acceptWaitSeconds = 10

/** The line of each frontend that tells the relay of the last attempt. A header would also reach the task. */
export const attemptIdLine =
  'unique-id-format %[var(txn.slot),concat(|,txn.tasks),concat(|,txn.attempt),concat(|,txn.timeout)]'

/** HAProxy's expression for the task that has answered. */
export const answeringTask = 'var(txn.tasks),field(-1,+),field(1,/)'

const hasNoBody = '!{ req.fhdr(content-length,1) -m found } !{ req.fhdr(transfer-encoding,1) -m found }'
const hasSmallBody = `{ req.hdr_val(content-length) le ${repeatedBodyBytesMax} }`

/** The condition for a request that may use a kept connection, because it can be sent again. */
export const isRepeatable = `{ method GET HEAD OPTIONS } ${hasNoBody}`

const isFirst = '!{ var(txn.attempt) -m found }'
const repeats = '{ var(txn.repeats) -m found }'
const slot = 'var(txn.slot)'
const lookUp = `map_str(${mapFiles.turns})`
const hasTask = '{ var(txn.tasks) -m found }'
const isTroubled = `{ ${slot},in_table(troubled) -m bool }`
const isRelayed = `{ srv_id le ${relayServers.length} }`

/** The settings of all backends with tasks. They come last, because most requests leave the rules early to save CPU. */
export const attemptSettings = [
  'balance roundrobin',
  'retries 1',
  'option redispatch 1',
  'retry-on conn-failure empty-response',
  // Later versions take headers that break off for junk.
  '.if version_atleast(3.0)',
  'retry-on conn-failure empty-response junk-response',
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
  `http-request return ${page(503)} if { var(txn.unserved) -m found }`,
  `http-response allow unless ${isRelayed}`,
  `http-response set-var(txn.later) res.fhdr(${tasksHeader})`,
  'http-response set-var(txn.tasks) var(txn.tasks),concat(,txn.later)',
  `http-response del-header ${tasksHeader}`,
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
      attemptIdLine,
      'http-request set-var(txn.attempt) int(1)',
      `http-request set-var(txn.attempt) ${told(3)},add(1)`,
      `http-request track-sc1 ${told(1)} table troubled`,
      `http-request set-var(txn.failed) ${told(2)},field(-1,+)`,
      `http-request set-var(txn.timeout) ${told(4)},add(0)`,
      `http-request return ${page(503)} if { var(txn.attempt) -m int ge ${attemptsMax} }`,
      `http-after-response set-header ${tasksHeader} +%[var(txn.tasks,-)] if { status 101 200: }`,
      '.if version_atleast(3.0)',
      `http-after-response set-header ${tasksHeader} %[res.fhdr(${tasksHeader})]/%[txn.sess_term_state] if { txn.sess_term_state -m end H }`,
      '.endif',
      // The relay speaks HTTP/1, where only a chunked answer has trailers. A gRPC status without a message has to end
      // with its headers, so it travels as 204, which the backend undoes.
      'http-response allow unless { bc_http_major 2 } { res.fhdr(content-type) -m beg application/grpc }',
      'http-response del-header content-length',
      'http-response set-status 204 if { status 200 } { res.fhdr(grpc-status) -m found } { res.body_size 0 }',
      `use_backend f%[${told(1)}]`,
    ]),
  ]
}

export const attemptScriptFile = 'attempts.lua'

/**
 * Keeps the task whose turn it is, if it accepts connections. Otherwise it chooses or waits for one that does, if possible
 * not the one that has just failed.
 * An old worker hears of no new task, so it leaves the choice to the relay of the current one.
 */
export const attemptScript = `local turns = Map.new("${mapFiles.turns}", Map._str)
local held = Map.new("${mapFiles.held}", Map._str)
local lastTurns = {}

local function accepts(txn, slot, task)
  for _, kind in ipairs({ "k", "f" }) do
    local exists, isUp = pcall(txn.sf.srv_is_up, txn.sf, kind .. slot .. "/" .. task)
    if not exists or isUp ~= "1" then return false end
  end
  return true
end

local function findTask(txn, slot, count)
  local failed = txn:get_var("txn.failed") or "-"
  local seen, start = { [failed] = true }, lastTurns[slot] or -1
  for step = 1, count do
    local turn = (start + step) % count
    local task = turns:lookup(slot .. ":" .. turn) or failed
    if not seen[task] and accepts(txn, slot, task) then
      lastTurns[slot] = turn
      return task
    end
    seen[task] = true
  end
  return accepts(txn, slot, failed) and failed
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
  while true do
    local isHeld = core.now().sec < tonumber(held:lookup(backend) or 0)
    local count = tonumber(turns:lookup(slot) or 0)
    local task = count > 0 and findTask(txn, slot, count) or txn.sf:stopping() == "1" and "-"
    if task then return txn:set_var("txn.tasks", passed .. task) end
    if count > 0 then
      deadline = deadline or core.now().sec + ${acceptWaitSeconds}
      if core.now().sec > deadline then break end
    elseif not isHeld then break end
    core.msleep(count > 0 and 100 or 20)
  end
  txn:set_var("txn.unserved", true)
end)

${noAnswerScript}`
