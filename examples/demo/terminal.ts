import { once } from 'node:events'
import { dirname } from 'node:path'
import { environment, type LabHost } from '#test/lab/lab-host.js'
import { programsFolder } from '#test/lab/lab-paths.js'

const paint = (code: number, text: string): string => (process.stdout.isTTY ? `\u001b[${code}m${text}\u001b[0m` : text)
const [bold, green] = [1, 32]

export const showHeading = (title: string): void => console.log(`\n${paint(bold, `== ${title}`)}`)

/** Shows a claim that the demo has just checked. */
export const showProof = (claim: string): void => console.log(paint(green, `✔ ${claim}`))

/** A shell on one of the demo's hosts. Its commands write straight to the terminal, so their progress shows. */
export class Shell {
  constructor(
    private readonly host: LabHost,
    private readonly paths: { home: string; directory: string },
  ) {}

  /** Shows a command and runs it. Throws if it ends with another exit code than the expected one. */
  async type(command: string, { exitCode = 0 } = {}): Promise<void> {
    const { host, paths } = this
    console.log(paint(bold, `${host.name}# ${command}`))
    // The user's other variables are left out, because they would override those in the shop's .env.
    const { PATH, TERM, NO_COLOR } = environment(host.folder)
    const env = {
      PATH: [programsFolder, dirname(process.execPath), PATH].join(':'),
      HOME: paths.home,
      SKEP_HOST: `unix://${host.socketPath}`,
      TERM,
      NO_COLOR,
    }
    const child = host.spawn('sh', ['-c', command], { cwd: paths.directory, env, stdio: ['ignore', 1, 1] })
    const [code, signal] = (await once(child, 'exit')) as [number | null, string | null]
    if (code !== exitCode) throw new Error(`"${command}" ended with ${code ?? signal} instead of exit code ${exitCode}`)
  }
}
