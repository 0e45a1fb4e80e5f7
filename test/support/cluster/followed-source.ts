import type { Store } from '#manager/store/store.js'

/** Records that a stack follows `https://example.com/a.git#main:app`, which nothing reads. `commit` is due. */
export function follow(store: Store, stack: string, commit?: string): Promise<void> {
  const credentials = { username: '', password: '', caCertificate: '', hostKeys: [], privateKey: '', publicKey: '' }
  const repository = { url: 'https://example.com/a.git', ...credentials }
  const settings = { repository, branch: 'main', directory: 'app', files: [], variables: {} }
  const state = { subject: '', digest: 'd', state: 'deploying', message: '', planId: '' } as const
  const head = commit !== undefined && { head: { ...state, commit, concerns: [] } }
  return store.update((tx) =>
    tx.create('stackSource', { id: stack, settings, request: 0, answered: 0, error: '', failedDigests: [], ...head }),
  )
}
