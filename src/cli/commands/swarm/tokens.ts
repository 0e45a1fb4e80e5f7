import { invalid } from '#base/errors.js'
import { verb } from '../../command.js'
import { flag } from '#base/flags.js'
import type { SwarmSpec } from '#model/engine-api/swarm.js'
import { prompt, tokenFrom } from '../../prompt.js'
import { retryUpdate } from '../../retry-update.js'
import { checkRights } from '../../rights.js'
import { warnOfProxies } from '../../route-urls.js'
import { warnOfCronjobZone } from './cronjob-flags.js'
import { applySwarmFlags, swarmSpecFlags } from './spec-flags.js'

export const joinToken = verb({
  name: 'join-token',
  summary: 'Print or replace the token with which hosts join',
  usage: '(worker|manager)',
  minArgs: 1,
  flags: {
    quiet: flag.bool('Print the value alone, without instructions', { short: 'q' }),
    rotate: flag.bool('Make a new token, so that the old one stops working'),
  },
  async run({ context, args: [role = ''], flags }) {
    const { api, stdout } = context
    if (role !== 'worker' && role !== 'manager') throw invalid(`unknown role ${role}: use worker or manager`)
    if (flags.rotate) {
      const current = await api.swarm.inspect()
      await api.swarm.update(current.Version?.Index ?? 0, current.Spec ?? {}, {
        rotateWorkerToken: role === 'worker',
        rotateManagerToken: role === 'manager',
      })
      if (!flags.quiet) stdout.write(`Successfully rotated ${role} join token.\n\n`)
    }
    const [swarm, info] = await Promise.all([api.swarm.inspect(), api.system.info()])
    const token = role === 'worker' ? swarm.JoinTokens?.Worker : swarm.JoinTokens?.Manager
    if (!token) await checkRights(context, 'admin')
    if (flags.quiet) {
      stdout.write(`${token ?? ''}\n`)
      return
    }
    const address =
      info.Swarm?.RemoteManagers?.find((manager) => manager.NodeID === info.Swarm?.NodeID)?.Addr ??
      info.Swarm?.RemoteManagers?.[0]?.Addr ??
      ''
    stdout.write(
      `To add a ${role} to this swarm, run the following command:\n\n    skep swarm join --token ${token ?? ''} ${address}\n\n`,
    )
  },
})

export const leave = verb({
  name: 'leave',
  summary: 'Take this host out of its swarm',
  details: 'Its volumes stay. Its directory "swarm" is kept for two days, as "swarm.left-TIME" in the data directory.',
  flags: {
    force: flag.bool('Leave even as a manager, which may cost the swarm its quorum or its state', { short: 'f' }),
  },
  async run({ context: { api, stdout }, flags }) {
    await api.swarm.leave(flags.force)
    stdout.write('Node left the swarm.\n')
  },
})

export const update = verb({
  name: 'update',
  summary: 'Change settings that apply to the whole swarm',
  flags: swarmSpecFlags,
  async run({ context, flags, given }) {
    const { api, stdout } = context
    if (given.size === 0) throw invalid('nothing to update: give at least one flag (see `skep swarm update --help`)')
    warnOfCronjobZone(context, flags['cronjob-zone'])
    let before: SwarmSpec | undefined
    // The leader writes to the swarm's object too, as for the first stack that needs this release.
    await retryUpdate(async () => {
      const { Spec: current, Version: version } = await api.swarm.inspect()
      before = current
      const spec = structuredClone(current ?? {})
      applySwarmFlags(spec, flags, given)
      await api.swarm.update(version?.Index ?? 0, spec)
    })
    stdout.write('Swarm updated.\n')
    if (given.has('http-port') || given.has('https-port'))
      warnOfProxies(context, await api.http.listProxyProblems({ ports: true }).catch(() => []))
    const [oldPort, port] = [before?.Skep?.API?.Port, flags['api-port']]
    if (oldPort && port && port !== oldPort)
      context.stderr.write(
        `WARNING: users' contexts and keys still have port ${oldPort}. They need "skep context update CONTEXT --docker host=tcp://HOST:${port}", or that address in SKEP_HOST.\n`,
      )
    if (flags.autolock && !before?.EncryptionConfig?.AutoLockManagers) {
      const key = await api.swarm.unlockKey()
      stdout.write(unlockKeyText(key))
    }
  },
})

export const unlock = verb({
  name: 'unlock',
  summary: 'Give a locked manager its key, so that it can start',
  flags: {},
  async run({ context }) {
    const { api, stdin, stdout } = context
    const { Swarm: { LocalNodeState: state } = {} } = await api.system.info()
    if (state === 'inactive') throw invalid('this node is not part of a swarm')
    if (state !== 'locked') throw invalid('the swarm is not locked on this node')
    const key = stdin.isTTY
      ? await prompt(context, 'Enter unlock key: ', false)
      : await tokenFrom(context, 'unlock key')
    if (stdin.isTTY) stdout.write('\n')
    await api.swarm.unlock(key.trim())
  },
})

export const unlockKey = verb({
  name: 'unlock-key',
  summary: 'Print or replace the key for locked managers',
  flags: {
    quiet: flag.bool('Print the value alone, without instructions', { short: 'q' }),
    rotate: flag.bool('Replace the key with a new one'),
  },
  async run({ context: { api, stdout }, flags }) {
    if (flags.rotate) {
      const current = await api.swarm.inspect()
      if (!current.Spec?.EncryptionConfig?.AutoLockManagers)
        throw invalid('cannot rotate because autolock is not turned on')
      await api.swarm.update(current.Version?.Index ?? 0, current.Spec, { rotateManagerUnlockKey: true })
      if (!flags.quiet) stdout.write('Successfully rotated manager unlock key.\n\n')
    }
    const key = await api.swarm.unlockKey()
    if (key === '') throw invalid('no unlock key is set')
    stdout.write(flags.quiet ? `${key}\n` : unlockKeyText(key))
  },
})

/** Explains how to use an unlock key. */
export function unlockKeyText(key: string): string {
  return `To unlock a swarm manager after it restarts, run the \`skep swarm unlock\`\ncommand and provide the following key:\n\n    ${key}\n\nRemember to store this key in a password manager, since without it you\nwill not be able to restart the manager.\n`
}
