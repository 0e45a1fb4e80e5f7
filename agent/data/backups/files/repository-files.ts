import { mkdir, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { writeFileAtomic } from '#sys/atomic-file.js'
import type { ResticAccess, ResticDeps } from '../restic.js'
import { fileMode, type FolderFiles } from './folder-files.js'
import { openS3Folder } from './s3-files.js'
import { openSftpFolder } from './sftp-files.js'

/** Opens a directory of a repository, such as `keys`, for the work that restic has no command for. */
export function openRepositoryFolder(deps: ResticDeps, access: ResticAccess, folder: string): FolderFiles {
  switch (access.repository.kind) {
    case 'directory':
      return openLocalFolder(join(access.repository.text, folder))
    case 's3':
      return openS3Folder(deps, access, folder)
    case 'sftp':
      return openSftpFolder(deps, access, folder)
  }
}

function openLocalFolder(path: string): FolderFiles {
  return {
    async create() {
      await mkdir(path, { recursive: true, mode: 0o700 })
    },
    put: (name, content) => writeFileAtomic(join(path, name), content, fileMode),
    list: () => readdir(path),
    remove: (name) => rm(join(path, name), { force: true }),
  }
}
