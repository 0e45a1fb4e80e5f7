/*
 * What mails, editors and password fields do to a recovery file. Only changes with a single meaning are undone. Any other
 * breaks the file's form, or is noticed when the repository refuses the file's values.
 */

const variable = String.raw`(?:SKEP_(?:RECOVERY_FILE|REPOSITORY|SWARM_ID|BACKUP_KEY)|RESTIC_(?:PASSWORD|COMPRESSION)|AWS_[A-Z_]+|SSH_(?:PRIVATE_KEY|KNOWN_HOSTS))=`
const entities: Readonly<Record<string, string>> = { quot: '"', '#34': '"', '#39': "'", lt: '<', gt: '>', amp: '&' }
/** A generated password that may have hyphens: 32 bytes in base64url. */
const generatedPassword = /^[\w-]{43}$/

const repairs = [unifyLineEnds, decodeEntities, restoreLineBreaks, removeMailMarks, straightenQuotes, restoreDashes]

export function repairPastedText(text: string): string {
  return repairs.reduce((repaired, repair) => repair(repaired), text)
}

function unifyLineEnds(text: string): string {
  return text.replace(/\r\n?/g, '\n')
}

/** skep quotes its values, so a value that begins with an entity shows that all of the text is HTML. */
function decodeEntities(text: string): string {
  if (!/RESTIC_PASSWORD=&(quot|#34);/.test(text)) return text
  return text.replace(/&(quot|#34|#39|lt|gt|amp);/g, (all, name: string) => entities[name] ?? all)
}

/** A password field drops line breaks, or turns them into blanks. */
function restoreLineBreaks(text: string): string {
  if (!/SKEP_RECOVERY_FILE=\d+[^\S\n]*SKEP_REPOSITORY=/.test(text)) return text
  return text
    .replace(new RegExp(String.raw`[^\S\n]*(${variable})`, 'g'), '\n$1')
    .replace(/(-----BEGIN [A-Z ]+-----)([\w+/= ]+)(-----END [A-Z ]+-----) ?/, (_, begin, body: string, end) =>
      [begin, ...(body.replaceAll(' ', '').match(/.{1,70}/g) ?? []), end].join('\n'),
    )
    .replace(/^(SSH_KNOWN_HOSTS=")(.*)"$/m, (_, start, hosts: string) => splitKnownHosts(start, hosts))
}

/** Without blanks, nobody can tell where a key ends and the next host begins. The open quote then has the file refused. */
function splitKnownHosts(start: string, hosts: string): string {
  const line = /(?:@[\w-]+ )?\S+ (?:ssh|ecdsa|sk)-\S+ AAAA[\w+/]+=*(?= |$)/g
  const keys = hosts.replace(/# \S+ SSH-\S+(?: \S+)??(?= #| \S+ (?:ssh|ecdsa|sk)-| ?$)/g, '')
  return keys.replace(line, '').trim() === '' ? `${start}${keys.match(line)?.join('\n') ?? ''}"` : start
}

function removeMailMarks(text: string): string {
  const isQuoted = /^>[> ]*SKEP_RECOVERY_FILE=/m.test(text)
  return (isQuoted ? text.replace(/^>[> ]*/gm, '') : text).replace(/^[^\S\n]+(?=\w+=|#|$)/gm, '')
}

/** French quotes come with a blank on their inner sides. */
function straightenQuotes(text: string): string {
  return text
    .replace(/^(\w+=)["“”„]([^"“”„]*)["“”][^\S\n]*$/gm, '$1"$2"')
    .replace(/^(\w+=)[^\S\n]?[«»][^\S\n]?([^"«»]*?)[^\S\n]?[«»][^\S\n]*$/gm, '$1"$2"')
}

/** Editors turn one hyphen or two into a dash. The length of a generated password tells which it was. */
function restoreDashes(text: string): string {
  return text.replace(/^(RESTIC_PASSWORD=")([\w–—-]+)"$/m, (line, start, password: string) => {
    const meant = ['--', '-'].map((one) => password.replace(/[–—]/g, one)).find((one) => generatedPassword.test(one))
    return meant === undefined ? line : `${start}${meant}"`
  })
}
