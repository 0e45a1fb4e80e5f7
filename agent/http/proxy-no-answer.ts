import { idleTimeoutDefaultMs } from '#model/http-route.js'
import { pages } from './proxy-syntax.js'

// If a task closes without an answer, HAProxy 2.6 closes the client's stream too, unless the request is the first of an
// HTTP/1 connection. It logs nothing, and the client sends the request again. Rules of `tcp-response content` run before
// that decision, so each backend has some that answer in its place.

/** Marks the requests that meet the condition for that answer. */
export const noAnswerRules = (condition: string): string[] => [
  '.if version_before(3.0)',
  `http-request set-var(txn.sent) date(0,ms) if ${condition} !{ http_first_req }`,
  // This makes the proxy send 100 Continue itself. The task's would end those rules too early.
  'http-request wait-for-body time 1h at-least 1 if { var(txn.sent) -m found } { req.fhdr(expect) -m found }',
  '.endif',
]

export const noAnswerScript = `local pages = { [502] = "${pages[502]}", [504] = "${pages[504]}" }
core.register_action("no_answer", { "tcp-res" }, function(txn)
  local hasClientLeft = not txn.req:may_recv() and not txn.req:is_full()
  if hasClientLeft then return end
  local waitedMs = txn.f:date(0, "ms") - txn:get_var("txn.sent")
  local status = waitedMs + 1 < tonumber(txn:get_var("txn.timeout") or ${idleTimeoutDefaultMs}) and 502 or 504
  local headers = { ["content-type"] = { "text/plain" }, ["cache-control"] = { "no-store" } }
  txn:done(txn:reply({ status = status, headers = headers, body = status .. ": " .. pages[status] .. "\\n" }))
end)
`
