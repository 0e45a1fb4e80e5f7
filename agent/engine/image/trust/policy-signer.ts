import { messageOf } from '#base/errors.js'
import { Certificate } from './certificate.js'
import { fieldsOf, sourceFields, sourcesOf, textOf, type Fields, type Source } from './policy-fields.js'
import type { SignerRule } from './signer.js'
import { readTrustedRoot, type TrustedRoot } from './trusted-root.js'
import { readKey } from './trusted-key.js'

const [keyFields, logFields] = [sourceFields('key'), sourceFields('rekorPublicKey')]
/** The fields of `sigstoreSigned` that say whose signatures count. */
export const signerFields: readonly string[] = [...keyFields, ...logFields, 'fulcio', 'pki']

/** Reads whose signatures a requirement accepts. `at` is its location in errors. */
export function signerRule(fields: Fields, at: string): SignerRule {
  const keys = sourcesOf(fields, 'key', at)?.map(({ text, origin }) => readKey(text, origin))
  const given = [keys && 'a key', 'fulcio' in fields && 'fulcio', 'pki' in fields && 'pki'].filter(Boolean)
  if (given.length !== 1) throw new Error(`${at} needs one of ${[...keyFields, 'fulcio', 'pki'].join(', ')}`)
  const logs = sourcesOf(fields, 'rekorPublicKey', at)?.map(({ text, origin }) => readKey(text, origin))
  if (keys) return { signer: { type: 'keys', keys }, ...(logs && { logs }) }
  if ('fulcio' in fields) return fulcioRule(fields['fulcio'], `${at}.fulcio`, logs)
  if (logs) throw new Error(`${at} may not have both pki and ${logFields.find((name) => name in fields)}`)
  return { signer: pkiSigner(fields['pki'], `${at}.pki`) }
}

/** `subjectURI` and `trustedRoot…` are our own additions to Podman's format. */
function fulcioRule(value: unknown, at: string, logs: SignerRule['logs']): SignerRule {
  const fields = fieldsOf(value, at, [
    ...['caPath', 'caData', 'trustedRootPath', 'trustedRootData', 'oidcIssuer', 'subjectEmail', 'subjectURI'],
  ])
  const subject = 'subjectURI' in fields ? 'subjectURI' : 'subjectEmail'
  if ('subjectURI' in fields && 'subjectEmail' in fields)
    throw new Error(`${at} may have only one of subjectEmail and subjectURI`)
  const who = { issuer: textOf(fields, 'oidcIssuer', at), subject: textOf(fields, subject, at) }
  const [ca, root] = [certificatesOf(fields, 'ca', at), sourcesOf(fields, 'trustedRoot', at)?.[0]]
  if ((ca === undefined) === (root === undefined))
    throw new Error(`${at} needs either caPath, caData, trustedRootPath or trustedRootData`)
  const trusted: Partial<TrustedRoot> = root ? readTrustedRoot(root.text, root.origin) : {}
  const known = logs ?? trusted.logs
  if (!known) throw new Error(`${at} needs a rekorPublicKeyPath beside it, for the times of signatures`)
  return {
    // Like Podman, we trust each certificate in the file, whoever issued it.
    signer: { type: 'fulcio', roots: ca ?? [], intermediates: [], ...trusted.authorities, ...who },
    logs: known,
    ...(trusted.timestamps && { timestamps: trusted.timestamps }),
  }
}

function pkiSigner(value: unknown, at: string): SignerRule['signer'] {
  const fields = fieldsOf(value, at, [
    ...['caRootsPath', 'caRootsData', 'caIntermediatesPath', 'caIntermediatesData', 'subjectHostname', 'subjectEmail'],
  ])
  const roots = certificatesOf(fields, 'caRoots', at)
  if (!roots) throw new Error(`${at} needs caRootsPath or caRootsData`)
  if (!('subjectHostname' in fields) && !('subjectEmail' in fields))
    throw new Error(`${at} needs subjectEmail or subjectHostname`)
  return {
    type: 'pki',
    roots,
    intermediates: certificatesOf(fields, 'caIntermediates', at) ?? [],
    ...('subjectEmail' in fields && { email: textOf(fields, 'subjectEmail', at) }),
    ...('subjectHostname' in fields && { host: textOf(fields, 'subjectHostname', at) }),
  }
}

function certificatesOf(fields: Fields, name: string, at: string): Certificate[] | undefined {
  return sourcesOf(fields, name, at)?.flatMap(readCertificates)
}

function readCertificates({ text, origin }: Source): Certificate[] {
  try {
    return Certificate.readAll(text)
  } catch (thrown) {
    throw new Error(`${origin} cannot be read: ${messageOf(thrown)}`, { cause: thrown })
  }
}
