import type { Sandbox } from './endpoint.js'

/** Release 0.4.0 would open restricted ports to all after a downgrade, so the record has them where it does not look. */
export type StoredSandbox = Sandbox & { whole?: Pick<Sandbox, 'published' | 'bindings'> }

export function toStoredSandbox(sandbox: Sandbox): StoredSandbox {
  const { published, bindings } = sandbox
  if (!bindings?.some(({ restriction }) => restriction)) return sandbox
  return {
    ...sandbox,
    published: published.filter(({ restriction }) => !restriction),
    bindings: bindings.filter(({ restriction }) => !restriction),
    whole: { published, bindings },
  }
}

export function fromStoredSandbox({ whole, ...sandbox }: StoredSandbox): Sandbox {
  return { ...sandbox, ...whole }
}
