import { httpAuthorityId } from '#model/http/http-certificate.js'
import type { SigningCa } from '#pki/root-ca.js'
import { isOwnSwarmRoot, renewRoot, rootRenewalAtMs } from '#pki/root-renewal.js'
import type { Loop } from '../../store/loop-scope.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'

interface OwnRoot {
  purpose: string
  ca: SigningCa
  save(tx: WriteTx, certPem: string): void
}

/** Renews the roots that skep has created: that of the nodes, of the API port, and of private HTTPS names. */
class RootRenewal implements LoopHandler {
  readonly name = 'root renewal'
  readonly ignoresTasks = true
  private isDue = false

  constructor(
    private readonly deps: LoopDeps,
    private readonly loop: Loop,
  ) {}

  reset(): void {
    this.isDue = true
  }

  observe({ table }: StoreChange): void {
    if (table === 'cluster' || table === 'httpAuthority') this.isDue = true
  }

  clockWasSet(): void {
    this.isDue = true
  }

  async run(): Promise<void> {
    if (!this.isDue) return
    this.isDue = false
    const { store, clock, log } = this.deps
    const nextMs = Math.min(...listOwnRoots(store.view()).map(({ ca }) => rootRenewalAtMs(ca.certPem)))
    const nowMs = clock.nowMs()
    if (nowMs < nextMs) return this.loop.wakeAfter('next', Math.ceil(nextMs - nowMs), () => (this.isDue = true))
    // The write makes the loop due again, for the next root.
    const purpose = await store.update((tx) => {
      const due = listOwnRoots(tx).find(({ ca }) => nowMs >= rootRenewalAtMs(ca.certPem))
      due?.save(tx, renewRoot(due.ca, nowMs))
      return due?.purpose
    })
    if (purpose !== undefined) log.info('renewed a root certificate', { purpose })
  }
}

function listOwnRoots(view: ReadTx): OwnRoot[] {
  const roots: OwnRoot[] = []
  const [cluster] = view.list('cluster')
  if (cluster && isOwnSwarmRoot(cluster.rootCa)) {
    const ca = cluster.rootCa
    roots.push({
      purpose: 'nodes',
      ca,
      save: (tx, certPem) => tx.update('cluster', { ...cluster, rootCa: { ...ca, certPem } }),
    })
  }
  if (cluster?.apiCa) {
    const ca = cluster.apiCa
    roots.push({
      purpose: 'API port',
      ca,
      save: (tx, certPem) => tx.update('cluster', { ...cluster, apiCa: { ...ca, certPem } }),
    })
  }
  const ca = view.get('httpAuthority', httpAuthorityId)
  if (ca) roots.push({ purpose: 'HTTPS', ca, save: (tx, certPem) => tx.update('httpAuthority', { ...ca, certPem }) })
  return roots
}

/** The loop that renews skep's own roots. Start it while leading. */
export function rootRenewalLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, RootRenewal)
}
