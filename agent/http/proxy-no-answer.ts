import { idleTimeoutDefaultMs } from '#model/http/http-route.js'
import { pages } from './proxy-syntax.js'

// If a task closes without an answer, HAProxy 2.6 closes the client's stream too, unless the request is the first of an
// HTTP/1 connection. It logs nothing, and the client sends the request again. Rules of `tcp-response content` run before
// that decision, so each backend has some that answer in its place.
//
// If the task closes while the body is on its way, no rule runs any more (`http_request_forward_body` in http_ana.c), but
// filters do. A filter in Lua costs half as much as the whole request, so it takes only the requests with such a body.
//
// HAProxy calls filters in Lua experimental, and reserves the `internal.*` fetches for its developers. So only the versions
// that need them load these scripts. A detour through the relay cannot replace them: when a task ends an upload, the
// relay closes its connection too, and the client's stream is refused as before.

const before = (version: string, lines: readonly string[]): string[] => [
  `.if version_before(${version})`,
  ...lines,
  '.endif',
]

/** Marks the requests that meet the condition for that answer. */
export const noAnswerRules = (condition: string): string[] =>
  before('3.0', [
    `http-request set-var(txn.sent) date(0,ms) if ${condition} !{ http_first_req }`,
    // This makes the proxy send 100 Continue itself. The task's would be held back.
    'http-request wait-for-body time 1h at-least 1 if { var(txn.sent) -m found } { req.fhdr(expect) -m found }',
    'http-after-response unset-var(txn.uploading) if { var(txn.uploading) -m found } { status 101 200: }',
  ])

/** The backend's own lines. HAProxy 2.6 skips inherited rules of this kind once it has waited for data. */
export const noAnswerLines = before('3.0', [
  'tcp-response inspect-delay 24d',
  'tcp-response content accept if !{ var(txn.sent) -m found } || { status 101:102 200: }',
  // The rules run only once, so they hold an interim answer back until the final one is behind it.
  'tcp-response content accept if { lua.has_final_answer -m str yes }',
  'tcp-response content lua.no_answer if !{ status -m found } || WAIT_END',
  ...before('2.8', ['filter lua.upload']),
])

/**
 * Makes a frontend's `use_backend` rule turn the filter on. A new filter cannot see its request, but the same thread
 * creates it right after this condition.
 */
export const withUploadFilter = (rule: string): string[] => before('2.8', [`${rule} { lua.watch_upload -m found }`])

const helpers = `local pages = { [502] = "${pages[502]}", [504] = "${pages[504]}" }
local function answer(txn, status)
  local headers = { ["content-type"] = { "text/plain" }, ["cache-control"] = { "no-store" } }
  txn:done(txn:reply({ status = status, headers = headers, body = status .. ": " .. pages[status] .. "\\n" }))
end

local function isClosed(channel)
  return not channel:may_recv() and not channel:is_full()
end
`

const noAnswerScript = `${helpers}
core.register_action("no_answer", { "tcp-res" }, function(txn)
  if isClosed(txn.req) or txn.res:is_full() then return end
  local waitedMs = txn.f:date(0, "ms") - txn:get_var("txn.sent")
  -- Only an end without a reply stops the request's side, for which a backend with a filter, such as compression, would wait
  -- forever. That call leaves the script by yielding, which Lua turns into an error inside a callback of gsub.
  pcall(string.gsub, "-", ".", function() txn:done() end)
  answer(txn, waitedMs + 1 < tonumber(txn:get_var("txn.timeout") or ${idleTimeoutDefaultMs}) and 502 or 504)
end)

-- No other fetch looks past the first headers (configuration.txt, section 7.3.7).
core.register_fetches("has_final_answer", function(txn)
  for block = 0, (txn.f:internal_htx_nbblks() or 0) - 1 do
    local status = txn.sf:internal_htx_blk_start_line(tostring(block)):match(" (%d+)")
    if status and status ~= "100" and status ~= "103" then return "yes" end
  end
  return "no"
end)
`

const uploadScript = `${helpers}
local Upload, isNextWatched = { id = "upload", flags = filter.FLT_CFG_FL_HTX }, false
Upload.__index = Upload

core.register_fetches("watch_upload", function(txn)
  isNextWatched = true
  txn:set_var("txn.uploading", true)
  return "yes"
end)

function Upload:new()
  if not isNextWatched then return end
  isNextWatched = false
  return setmetatable({}, Upload)
end

function Upload:end_analyze(txn, channel)
  if channel:is_resp() and txn:get_var("txn.uploading") and isClosed(channel) then answer(txn, 502) end
end

core.register_filter("upload", Upload, function(class) return class end)
`

const [noAnswerFile, uploadFile] = ['no-answer.lua', 'upload.lua'] as const

export const noAnswerScripts = { [noAnswerFile]: noAnswerScript, [uploadFile]: uploadScript }

/** The global section's lines. */
export const noAnswerLoadLines = [
  ...before('3.0', [`lua-load-per-thread ${noAnswerFile}`]),
  ...before('2.8', [`lua-load-per-thread ${uploadFile}`]),
]
