import { mapFiles } from './proxy-maps.js'
import { section } from './proxy-syntax.js'

// HAProxy 3.2 takes an HTTP/2 request for sent before its connection is made (`h2_snd_buf` in mux_h2.c). A refusal then
// looks like a missing answer, and `timeout connect` never ends the wait for a silent task. So the proxy first opens a
// connection of its own to such a task. With TLS that is not needed, because HAProxy waits for the result of ALPN.

/** How long a probe's result holds. Under load, few requests pay for a probe. */
const probeValidMs = 100

/** The rules that leave the choice of a task to the script, in the slots whose tasks speak HTTP/2 without TLS. */
export const probeRules = [
  '.if version_atleast(3.1)',
  `http-request set-var(txn.probes) be_name,bytes(1),concat(@),map_str(${mapFiles.turns})`,
  'http-request track-sc1 be_name,word(1,f) table troubled if { var(txn.probes) -m found }',
  '.endif',
]

export const probeSocket = 'unix@run/probe.sock'

/** It connects to the address in the PROXY header. A socket of Lua would try four times, with pauses. */
export const probeSection =
  section('defaults probes', ['mode tcp']) +
  section('listen probe from probes', [
    `bind ${probeSocket} mode 600 accept-proxy`,
    'retries 0',
    'timeout connect 2s',
    'timeout server 10s',
    'timeout client 10s',
    'server task 0.0.0.0',
  ])

/** A probe sends the preface and empty settings of RFC 9113, section 3.4, and waits for the first byte of the task's. */
export const probeScript = `local probes = {}
local function passesProbe(txn, endpoint)
  if not endpoint then return false end
  local last, startMs = probes[endpoint], txn.f:date(0, "ms")
  if last and startMs >= last.atMs and startMs < last.untilMs then return last.isOpen end
  -- Only one request at a time waits for a task that has failed before.
  if last and not last.isOpen then last.untilMs = startMs + 2000 end
  local socket, address, port = core.tcp(), endpoint:match("^%[?(.-)%]?:(%d+)$")
  local header = ("PROXY TCP%d %s %s 1 %s\\r\\n"):format(address:find(":") and 6 or 4, address, address, port)
  local preface = "PRI * HTTP/2.0\\r\\n\\r\\nSM\\r\\n\\r\\n\\0\\0\\0\\4\\0\\0\\0\\0\\0"
  socket:settimeout(30)
  local isOpen = socket:connect("${probeSocket}") and socket:send(header .. preface) and (socket:receive(1) or "") ~= ""
  socket:close()
  local endMs = txn.f:date(0, "ms")
  local validMs = ${probeValidMs} + (isOpen and 0 or 3 * (endMs - startMs))
  probes[endpoint] = { isOpen = isOpen, atMs = endMs, untilMs = endMs + validMs }
  return isOpen
end
`
