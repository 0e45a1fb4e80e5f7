import { alignedRows, type CallAnswer } from './answer.js'

const parts = ['result.json', 'result.txt'].map((name) => ({ name, description: '' }))
const version = '1.0.0'
/** The questions that BuildKit lists, with its descriptions. */
const questions = [
  {
    name: 'frontend.outline',
    description: 'List all parameters current build target supports',
    opts: [{ name: 'target', description: 'Target build stage' }],
  },
  { name: 'frontend.targets', description: 'List all targets current build supports', opts: [] },
  { name: 'frontend.subrequests.describe', description: 'List available subrequest types', opts: null },
]

/** The questions about a Dockerfile that are answered (`frontend.subrequests.describe`). */
export function describeCalls(): CallAnswer {
  const rows = questions.map(({ name, description }) => [name.replace(/^frontend\./, ''), version, description])
  return {
    version,
    json: questions.map(({ name, description, opts }) => ({
      name,
      version,
      type: 'rpc',
      description,
      opts,
      inputs: null,
      metadata: parts,
      refs: null,
    })),
    text: alignedRows([['NAME', 'VERSION', 'DESCRIPTION'], ...rows], 1),
  }
}
