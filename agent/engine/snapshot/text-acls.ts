import type { TarEntry } from '#base/tar/header.js'
import { quoteEntryName } from '#base/tar/reader.js'
import { readIfPresent } from '#sys/files.js'

/* The text is that of acl(5), and the attribute that of the kernel's include/uapi/linux/posix_acl_xattr.h. */

const attributeVersion = 2
const noId = 0xffff_ffff
const tags: Readonly<Record<string, number>> = { user: 0x01, group: 0x04, mask: 0x10, other: 0x20 }
const namedTags: Readonly<Record<string, number>> = { user: 0x02, group: 0x08 }
/** star and bsdtar add the id after a name. */
const rulePattern = /^(user|group|mask|other):([^:]*):([r-][w-][x-])(?::(\d+))?$/

interface Rule {
  tag: number
  permissions: number
  id: number
}

/** Turns the ACLs that `tar --acls` writes as text into extended attributes. Names are those of this host, as for tar. */
export class TextAcls {
  /** Names the first ACL entry that was left out. */
  warning: string | undefined
  private readonly idsByFile = new Map<string, Map<string, string>>()

  /** An attribute that the entry has already is exact, and stays. */
  apply(entry: TarEntry): TarEntry {
    if (!entry.acls) return entry
    const xattrs = new Map(entry.xattrs)
    for (const [kind, text] of Object.entries(entry.acls)) {
      const name = `system.posix_acl_${kind}`
      if (xattrs.has(name)) continue
      const lines = text.replace(/#.*/g, '').split(/[,\n]/)
      const rules = lines.flatMap((line) => (line.trim() === '' ? [] : this.parseRule(line.trim(), entry)))
      if (isComplete(rules)) xattrs.set(name, encodeRules(rules))
    }
    return { ...entry, xattrs }
  }

  private parseRule(text: string, entry: TarEntry): Rule[] {
    const [, kind = '', name = '', letters = '', givenId] = rulePattern.exec(text) ?? []
    const tag = (name === '' ? tags : namedTags)[kind]
    const id = name === '' ? noId : Number(givenId ?? (/^\d+$/.test(name) ? name : this.findId(kind, name)))
    if (tag !== undefined && id <= noId)
      return [{ tag, id, permissions: Number.parseInt(letters.replace(/\w/g, '1').replaceAll('-', '0'), 2) }]
    this.warning ??= `ACL entries that are invalid or name nobody on this host were left out, such as ${quoteEntryName(text.slice(0, 80))} of ${quoteEntryName(entry.name.slice(0, 200))}: pack the files with "tar --xattrs", which stores ids`
    return []
  }

  private findId(kind: string, name: string): string | undefined {
    const file = kind === 'user' ? '/etc/passwd' : '/etc/group'
    if (!this.idsByFile.has(file)) {
      const rows = (readIfPresent(file) ?? '').matchAll(/^([^:\n]+):[^:\n]*:(\d+):/gm)
      this.idsByFile.set(file, new Map([...rows].map(([, known = '', id = '']) => [known, id])))
    }
    return this.idsByFile.get(file)?.get(name)
  }
}

/** The kernel refuses an ACL without the three classes of the mode, or with names and no mask. */
function isComplete(rules: readonly Rule[]): boolean {
  const needed = ['user', 'group', 'other', ...(rules.some(({ id }) => id !== noId) ? ['mask'] : [])]
  return needed.every((kind) => rules.some(({ tag }) => tag === tags[kind]))
}

/** The kernel wants the rules in the order of their tags. */
function encodeRules(rules: readonly Rule[]): Buffer {
  const value = Buffer.alloc(4 + 8 * rules.length)
  let at = value.writeUInt32LE(attributeVersion)
  for (const { tag, permissions, id } of rules.toSorted((a, b) => a.tag - b.tag || a.id - b.id)) {
    at = value.writeUInt16LE(tag, at)
    at = value.writeUInt16LE(permissions, at)
    at = value.writeUInt32LE(id, at)
  }
  return value
}
