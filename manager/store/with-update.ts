import type { Store } from './store.js'

/** The same store, except that its transactions go through `update`. */
export function withUpdate(store: Store, update: Store['update']): Store {
  return {
    update,
    view: () => store.view(),
    nextTurn: () => store.nextTurn(),
    snapshot: () => store.snapshot(),
    fork: () => store.fork(),
    watch: (accept) => store.watch(accept),
    viewAndWatch: (accept) => store.viewAndWatch(accept),
  }
}
