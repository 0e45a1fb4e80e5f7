import type { VNode } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { messageOf } from '#base/errors.js'
import { CommandLine, ErrorNote, RefusalNote, Section } from '../components/layout.js'
import { isViewer, useRefusals } from '../live/rights.js'
import { isReadOnly } from '../settings.js'

interface TerminalProps {
  /** The id of a container or task. */
  container: string
  isRunning: boolean
  /** The command line that does the same. */
  command: string
}

interface Session {
  /** Counts the shells, so that each gets a new screen. */
  number: number
  hasStarted?: boolean
  exitCode?: number
  error?: string
}

/** A shell starts only on request, and its output stays after the container has ended. */
export function TerminalSection({ container, isRunning, command }: TerminalProps): VNode | null {
  const [session, setSession] = useState<Session>()
  const refusals = useRefusals('task', container)
  const screen = useRef<HTMLDivElement>(null)
  useEffect(() => {
    const parent = screen.current
    if (!session || !parent) return undefined
    const update = (change: Partial<Session>): void => setSession((old) => old && { ...old, ...change })
    let isWanted = true
    let close: (() => void) | undefined
    import('./xterm.js')
      .then(({ openShell }) => {
        if (!isWanted) return
        close = openShell(parent, container, { onStart: () => update({ hasStarted: true }), onEnd: update })
        parent.scrollIntoView({ block: 'center' })
      })
      .catch((thrown: unknown) => update({ error: `cannot load the terminal: ${messageOf(thrown)}` }))
    return () => {
      isWanted = false
      close?.()
    }
  }, [session?.number])
  if (isViewer.value || !refusals || (!session && !isRunning)) return null
  if (refusals.Exec !== undefined && !session)
    return (
      <Section title="Terminal">
        <RefusalNote title="You may not open a shell in this task" text={refusals.Exec} />
      </Section>
    )
  if (isReadOnly)
    return (
      <Section title="Terminal" aside="This dashboard is read-only, so it opens no shell.">
        <CommandLine command={command} />
      </Section>
    )
  const isOpen = session !== undefined && session.exitCode === undefined && session.error === undefined
  const toggle = (): void => setSession(isOpen ? undefined : { number: (session?.number ?? 0) + 1 })
  const aside = (
    <>
      <span role="status">
        {isOpen && (session.hasStarted ? 'Shift+Tab leaves the terminal.' : 'Starting a shell…')}
        {session?.exitCode !== undefined && `The shell has ended with exit code ${session.exitCode}.`}
      </span>
      <button type="button" class={isOpen ? '' : 'primary'} disabled={!isOpen && !isRunning} onClick={toggle}>
        {isOpen ? 'Close the shell' : 'Open a shell'}
      </button>
    </>
  )
  return (
    <Section title="Terminal" aside={aside}>
      <ErrorNote error={session?.error} />
      {session && (isOpen || session.hasStarted) ? (
        <div class="task-terminal">
          <div ref={screen} />
        </div>
      ) : (
        <CommandLine command={command} />
      )}
    </Section>
  )
}
