import { createHash } from 'node:crypto'
import { delay } from '#base/clock.js'
import { invalid, StatusError } from '#base/errors.js'
import { flag } from '#base/flags.js'
import { listSome } from '#base/list-some.js'
import type { Node, Swarm } from '#model/engine-api/swarm.js'
import { verb } from '../../command.js'
import type { Context } from '../../context.js'
import { ProgressLines } from '../../progress/lines.js'
import { readPemFile } from './external-ca.js'
import { readmit } from './readmit.js'
import { applySwarmFlags, swarmSpecFlags } from './spec-flags.js'

const pollPeriodMs = 200
/** How long the command waits for nothing but nodes that are down. A node that restarts is back by then. */
const downMaxMs = 120_000
const namedNodesMax = 5
/** Flags that describe the new root. */
const ofTheNewRoot = ['ca-cert', 'ca-key', 'cert-expiry', 'external-ca'] as const
const unchangedRoot =
  'WARNING: the root and its end stay as they are, because --ca-cert is the present root without a later end. Only a root with another key ends the trust in this one.\n'

export const ca = verb({
  name: 'ca',
  summary: 'Print or replace the certificate that all nodes trust',
  flags: {
    'ca-cert': flag.string('PEM file with the certificate of the new root CA', {
      valueName: 'pem-file',
    }),
    'ca-key': flag.string('PEM file with the private key of the new root CA', {
      valueName: 'pem-file',
    }),
    'cert-expiry': swarmSpecFlags['cert-expiry'],
    detach: flag.bool('Return at once, while the nodes get their certificates in the background', { short: 'd' }),
    'external-ca': swarmSpecFlags['external-ca'],
    quiet: flag.bool('Show no progress', { short: 'q' }),
    readmit: flag.list('Let a node return whose certificate expired too long ago, or "all" such nodes', {
      valueName: 'node',
    }),
    rotate: flag.bool('Switch to a new root CA, which is generated unless you supply one'),
  },
  async run({ context, flags, given }) {
    const { api, stdout, stderr } = context
    if (given.has('readmit')) {
      const other = (['rotate', ...ofTheNewRoot] as const).find((name) => given.has(name))
      if (other !== undefined) throw invalid(`conflicting options: --readmit and --${other}`)
      return readmit(context, flags.readmit)
    }
    if (!flags.rotate) {
      const misplaced = ofTheNewRoot.find((name) => given.has(name))
      if (misplaced !== undefined)
        throw invalid(`\`--${misplaced}\` flag requires the \`--rotate\` flag to update the CA`)
      stdout.write(trustRoot(await api.swarm.inspect()))
      return
    }
    const [SigningCACert = '', SigningCAKey = ''] = [flags['ca-cert'], flags['ca-key']].map((path) =>
      path === undefined ? '' : readPemFile(path),
    )
    const current = await api.swarm.inspect()
    const spec = structuredClone(current.Spec ?? {})
    applySwarmFlags(spec, { 'cert-expiry': flags['cert-expiry'], 'external-ca': flags['external-ca'] }, given)
    spec.CAConfig = { ...spec.CAConfig, SigningCACert, SigningCAKey }
    // With a certificate that the managers have already, a higher count would make them create a root in its place.
    if (SigningCACert === '') spec.CAConfig.ForceRotate = (spec.CAConfig.ForceRotate ?? 0) + 1
    else if (given.has('external-ca')) for (const one of spec.CAConfig.ExternalCAs ?? []) one.CACert ??= SigningCACert
    await api.swarm.update(current.Version?.Index ?? 0, spec)
    if (SigningCACert !== '' && hasSameRoot(current, await api.swarm.inspect())) stderr.write(unchangedRoot)
    if (flags.detach) return
    stdout.write(trustRoot(await followRotation(context, flags.quiet)))
  },
})

const trustRoot = ({ TLSInfo: info }: Swarm): string => `${(info?.TrustRoot ?? '').trimEnd()}\n`

const hasSameRoot = (before: Swarm, after: Swarm): boolean =>
  !before.RootRotationInProgress && !after.RootRotationInProgress && trustRoot(before) === trustRoot(after)

/**
 * Waits until every node has a certificate of the new root and trusts only that, and shows the progress. Throws if nodes
 * that stay down hold it up.
 */
async function followRotation(context: Context, quiet: boolean): Promise<Swarm> {
  const lines = new ProgressLines(quiet ? undefined : context.stdout)
  let progressedAtMs = context.clock.monotonicMs()
  for (;;) {
    const [swarm, nodes] = await Promise.all([context.api.swarm.inspect(), context.api.nodes.list()])
    const { CertIssuerSubject: subject, CertIssuerPublicKey: key, TrustRoot: root = '' } = swarm.TLSInfo ?? {}
    const total = nodes.length
    const awaited = nodes.filter(
      ({ Description: node }) =>
        node?.TLSInfo?.CertIssuerSubject !== subject || node?.TLSInfo?.CertIssuerPublicKey !== key,
    )
    const issued = total - awaited.length
    const trusting = nodes.filter(({ Description: node }) => node?.TLSInfo?.TrustRoot === root).length
    lines.show({ id: 'desired root digest', text: `sha256:${createHash('sha256').update(root).digest('hex')}` })
    lines.show({ id: '  rotated TLS certificates', text: `${issued}/${total} nodes`, bar: { current: issued, total } })
    // The old root is removed when no node needs it.
    const rotated = swarm.RootRotationInProgress ? 0 : trusting
    lines.show({ id: '  rotated CA certificates', text: `${rotated}/${total} nodes`, bar: { current: rotated, total } })
    lines.show({ id: '  waiting for', text: namesOf(awaited) || 'no node' })
    if (!swarm.RootRotationInProgress) return swarm
    const nowMs = context.clock.monotonicMs()
    if (awaited.length === 0 || !awaited.every(isDown)) progressedAtMs = nowMs
    if (nowMs - progressedAtMs >= downMaxMs) {
      throw new StatusError(
        'unavailable',
        `the rotation waits for ${namesOf(awaited)}, and continues in the background: start each node, or remove it with \`skep node rm\``,
      )
    }
    await delay(context.clock, pollPeriodMs, context.signal)
  }
}

const isDown = (node: Node): boolean => node.Status?.State === 'down'

/** `h4 (down), h2 and 7 more`. Nodes that are down come first, because they need the user. */
function namesOf(nodes: readonly Node[]): string {
  const names = [...nodes.filter(isDown), ...nodes.filter((node) => !isDown(node))].map(
    (node) => `${node.Description?.Hostname ?? node.ID ?? ''}${isDown(node) ? ' (down)' : ''}`,
  )
  return listSome(names, namedNodesMax)
}
