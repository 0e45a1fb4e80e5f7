import { strict as assert } from 'node:assert'
import { findMountSource } from '#engine/containers/files/mount-source.js'
import { userFilesHere } from '#engine/containers/files/user-files.js'
import { EnginePaths } from '#engine/containers/paths.js'

describe('the source of a mount', () => {
  it('is looked up in another process, unless it is a secret or config of a task', async () => {
    const asked: string[] = []
    const find = async (path: string): Promise<undefined> => void asked.push(path)
    const context = { paths: new EnginePaths('/no/exec', '/no/data'), files: { ...userFilesHere, find } }
    const ofUsers = [
      '/mnt/share/file',
      '/no/exec/tasks/../share',
      '/no/exec/tasks/one/file/below',
      '/no/exec/c/one/file',
    ]
    for (const source of ['/no/exec/tasks/one/file', ...ofUsers]) await findMountSource(context, source)
    assert.deepEqual(asked, ofUsers)
  })
})
