import type { ExecConfig } from '#model/engine-api/exec.js'
import { invalid } from '#base/errors.js'
import { terminalSize } from '../containers/lifecycle-handlers.js'
import { serveStarting } from '../hijack.js'
import { count, flag, listOf, shape, text, textOrList } from '#model/schema/json-check.js'
import type { Handler, Route } from '../route.js'
import type { ApiDeps } from '../backends.js'
import type { ExecBackend, ExecStartOptions } from './backend.js'

export function execRoutes({ exec }: Pick<ApiDeps, 'exec'>): Route[] {
  const handlers = execHandlers(exec)
  return [
    { method: 'POST', path: '/containers/:id/exec', handle: handlers.create },
    { method: 'POST', path: '/exec/:id/start', handle: handlers.start, takesConnection: true },
    { method: 'POST', path: '/exec/:id/resize', handle: handlers.resize },
    { method: 'GET', path: '/exec/:id/json', handle: handlers.inspect },
  ]
}

const consoleSize = listOf(count)

export const execConfig = shape<ExecConfig>({
  AttachStdin: flag,
  AttachStdout: flag,
  AttachStderr: flag,
  ConsoleSize: consoleSize,
  DetachKeys: text,
  Tty: flag,
  Env: listOf(text),
  Cmd: textOrList,
  Privileged: flag,
  User: text,
  WorkingDir: text,
})

interface ExecStartBody {
  Detach?: boolean
  Tty?: boolean
  ConsoleSize?: number[]
}

const startBody = shape<ExecStartBody>({ Detach: flag, Tty: flag, ConsoleSize: consoleSize })

function execHandlers(exec: ExecBackend) {
  const create: Handler = async (exchange) => {
    const config = await exchange.readJson(execConfig)
    if ((config.Cmd?.length ?? 0) === 0) throw invalid('No exec command specified')
    const id = await exec.create(exchange.param('id'), config)
    exchange.scope?.rememberExec(id)
    exchange.json(201, { Id: id })
  }

  const start: Handler = async (exchange) => {
    const body = await exchange.readJson(startBody, {})
    const options = startOptions(body)
    if (body.Detach === true) {
      await exec.startDetached(exchange.param('id'), options)
      exchange.empty(200)
      return
    }
    const id = exchange.param('id')
    // Compose expects that an exec that was started before is refused in the stream.
    await exec.assertStartable(id)
    // The exec defines its terminal, and the start request defines the format of the output, because clients read it by
    // that.
    const raw = body.Tty ?? false
    await serveStarting(exchange, raw, async () => ({ ...(await exec.start(id, options)), tty: raw }))
  }

  const inspect: Handler = async (exchange) => {
    exchange.json(200, await exec.inspect(exchange.param('id')))
  }

  const resize: Handler = async (exchange) => {
    await exec.resize(exchange.param('id'), terminalSize(exchange.query))
    exchange.empty(200)
  }

  return { create, start, inspect, resize }
}

function startOptions({ ConsoleSize }: ExecStartBody): ExecStartOptions {
  const [rows, columns] = ConsoleSize ?? []
  if (ConsoleSize !== undefined && (rows === undefined || columns === undefined || ConsoleSize.length !== 2)) {
    throw invalid('invalid JSON: ConsoleSize must be a list of height and width')
  }
  return rows !== undefined && columns !== undefined && rows > 0 && columns > 0 ? { size: { rows, columns } } : {}
}
