import type { Network } from '#model/network.js'
import { changeoverOf, presentOptionsOf } from '#model/networks/encrypted-option.js'
import { findNextStep } from '../specs/rules/changeover.js'
import type { ReadTx } from '../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'

const isChanging = (network: Network): boolean => changeoverOf(presentOptionsOf(network)) !== undefined

/** Takes networks that change over to encryption through their steps. */
class ChangeoverDriver implements LoopHandler {
  readonly name = 'encryption changeover'
  private isDue = false
  private isUnderWay = false

  constructor(private readonly deps: LoopDeps) {}

  reset(): void {
    this.isDue = true
  }

  observe(change: StoreChange): void {
    if (change.table === 'network') this.isDue ||= isChanging(change.object)
    else if (change.table === 'node' || change.table === 'task') this.isDue ||= this.isUnderWay
  }

  async run(): Promise<void> {
    if (!this.isDue) return
    this.isDue = false
    const { store } = this.deps
    const listSteps = (tx: ReadTx): Network[] => tx.list('network').flatMap((one) => findNextStep(tx, one) ?? [])
    this.isUnderWay = store.view().list('network').some(isChanging)
    if (listSteps(store.view()).length === 0) return
    try {
      await store.update((tx) => {
        for (const network of listSteps(tx)) tx.update('network', network)
      })
    } catch (thrown) {
      this.isDue = true
      throw thrown
    }
  }
}

export function changeoverLoop(deps: LoopDeps): StoreLoop<LoopDeps> {
  return new StoreLoop(deps, ChangeoverDriver)
}
