/** A file of a build's result. */
export interface BuiltFile {
  /** Relative to the root, without `.` and `..`. */
  path: string
  kind: 'file' | 'directory' | 'symlink' | 'hardlink' | 'pipe' | 'character' | 'block'
  /** Permissions with setuid, setgid and sticky, as for `chmod`. */
  mode: number
  uid: number
  gid: number
  /** Bytes. */
  size: number
  modifiedMs: number
  /** The target of a symbolic link. For a hard link, the path of an earlier file. */
  target: string
  device: { major: number; minor: number }
  xattrs: ReadonlyMap<string, Buffer>
}
