import { restoreCopy } from '#manager/volume-copies/restore/restore-copy.js'
import { restoreEmpty } from '#manager/volume-copies/restore/restore-empty.js'
import type { Control } from '#model/control.js'
import type { RestoredVolumes } from '#model/data/volume-backup.js'
import type { AskNode } from '#model/questions/question.js'
import { runLine } from '../../unit/cli/support/run-line.js'
import { serveManager } from '../api/manager-daemon.js'
import type { TestManager } from '../cluster/manager-loops.js'

/** Runs `skep` against a test's manager. `askNode` answers for the nodes in a restore of a copy or of an empty volume. */
export function terminalOf(manager: TestManager, control: Control, askNode?: AskNode) {
  return async (words: string[]): ReturnType<typeof runLine> => {
    await using daemon = await serveManager(manager, control)
    const { copies } = daemon.backends
    const record = (restored: RestoredVolumes): Promise<void> => control.recordRestoredVolumes(restored)
    copies.list = () => Promise.resolve({ Copies: [], Unasked: [] })
    if (askNode) {
      const deps = { ...manager.deps, askNode }
      copies.restore = (request, signal) => restoreCopy(deps, request, record, signal)
      copies.restoreEmpty = (request) => restoreEmpty(deps, { ...request, id: manager.ids.hexId() }, record)
    }
    return await runLine(words, { host: daemon.host })
  }
}
