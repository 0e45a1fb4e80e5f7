import { kindOf } from '#base/errors.js'
import { ShellKillTimers } from '../../kernel/kill-timers.js'
import type { ThawSwitch } from '../../kernel/thaw-guard.js'
import type { Engine } from '../engine.js'
import { cgroupPath } from './set-up.js'

/** Timers that kill the containers of this engine. */
export function openKillTimers(engine: Engine, directory: string): ShellKillTimers {
  const { context } = engine
  const thawSwitchOf = (ref: string): ThawSwitch | undefined => {
    try {
      return context.cgroups.thawSwitch(cgroupPath(context, engine.find(ref)))
    } catch (thrown) {
      if (kindOf(thrown) === 'notFound') return undefined
      throw thrown
    }
  }
  const { clock, log, onProcess } = context
  return new ShellKillTimers({ directory, thawSwitchOf, onProcess, daemonPid: process.pid, clock, log })
}
