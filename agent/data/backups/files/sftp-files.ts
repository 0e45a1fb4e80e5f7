import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { invalid, unavailable } from '#base/errors.js'
import { runSftp, type ResticAccess, type ResticDeps, type ResticOptions } from '../restic.js'
import { fileMode, type FolderFiles } from './folder-files.js'

export function openSftpFolder(deps: ResticDeps, access: ResticAccess, folder: string): FolderFiles {
  const path = `${findSftpFolder(access.repository.text)}/${folder}`
  const run = async (commands: string[], options: ResticOptions): Promise<void> => {
    const { code, messages } = await runSftp(deps, access, { ...options, input: `${commands.join('\n')}\n` })
    if (code !== 0) throw unavailable(`sftp has failed: ${messages}`)
  }
  const runInFolder = (commands: string[], options: ResticOptions): Promise<void> =>
    run([`cd ${quoteForSftp(path)}`, ...commands], options)
  return {
    create(signal) {
      const parents = [...`${path}/`.matchAll(/(?<=.)\//g)].map(({ index }) => path.slice(0, index))
      // With the dash, sftp goes on if the directory exists.
      return run(
        parents.map((one) => `-mkdir ${quoteForSftp(one)}`),
        { signal },
      )
    },
    async put(name, content, signal) {
      await mkdir(join(deps.cacheFolder, 'tmp'), { recursive: true, mode: 0o700 })
      const upload = await mkdtemp(join(deps.cacheFolder, 'tmp', 'upload-'))
      try {
        // Two uploads at once need different names.
        const temporary = basename(upload)
        await writeFile(join(upload, temporary), content, { mode: fileMode })
        await runInFolder([`put -f -p upload/${temporary}`, `rename ${temporary} ${name}`], {
          sources: [{ name: 'upload', folder: upload }],
          signal,
        })
      } finally {
        await rm(upload, { recursive: true, force: true })
      }
    },
    async list(signal) {
      const lines: string[] = []
      await runInFolder(['ls -1'], { signal, onLine: (line) => void lines.push(line) })
      // sftp repeats each command after its prompt.
      return lines.filter((line) => !line.startsWith('sftp> '))
    },
    remove: (name, signal) => runInFolder([`rm ${name}`], { signal }),
  }
}

/** In the form of a URL, the first slash only ends the host, and the path has percent escapes. */
function findSftpFolder(text: string): string {
  const path = text.startsWith('sftp://')
    ? decodeURIComponent(text.replace(/^sftp:\/\/[^/]*\//, ''))
    : text.replace(/^sftp:[^:]*:/, '')
  return path.startsWith('/') ? path : `./${path}`
}

/** A line break would begin another command. */
function quoteForSftp(path: string): string {
  if (/\p{Cc}/u.test(path)) throw invalid("the repository's path has a control character")
  return `"${path.replace(/["\\]/g, '\\$&')}"`
}
