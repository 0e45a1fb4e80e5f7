import { basename } from 'node:path'
import type { FoundPackage } from './package-list.js'

/** Widely used artifacts whose group in Maven Central is not the start of their classes' names. The first match counts. */
const groups: readonly (readonly [RegExp, string])[] = [
  [/^spring-(boot|security|data|integration|batch|kafka|amqp|session|ldap|ws)(-|$)/, 'org.springframework.$1'],
  [/^spring-(aop|jcl)$/, 'org.springframework'],
  [/^tomcat-embed-/, 'org.apache.tomcat.embed'],
  [/^tomcat-/, 'org.apache.tomcat'],
  [/^kotlin(x?)-/, 'org.jetbrains.kotlin$1'],
  [/^kafka[-_]/, 'org.apache.kafka'],
  [/^okhttp(-|$)/, 'com.squareup.okhttp3'],
  [/^okio(-|$)/, 'com.squareup.okio'],
  [/^reactor-netty/, 'io.projectreactor.netty'],
  [/^reactor-/, 'io.projectreactor'],
  [/^h2$/, 'com.h2database'],
  [/^lz4-java$/, 'org.lz4'],
  [/^snappy-java$/, 'org.xerial.snappy'],
  [/^mysql-connector-j$/, 'com.mysql'],
  [/^mysql-connector-java$/, 'mysql'],
]

/**
 * The package in an archive that does not describe itself, as those built by Gradle and Ant: `spring-core-6.1.5.jar`
 * with classes in `org/springframework` is `org.springframework:spring-core`. The group is a guess. Undefined if the
 * name has no version.
 */
export function packageOfName(path: string, classFolder: readonly string[]): FoundPackage | undefined {
  const [, artifact, version] = /^(.+?)-(\d+\.\d.*|\d+)\.[jwe]ar$/i.exec(basename(path)) ?? []
  if (artifact === undefined || version === undefined) return undefined
  return { type: 'maven', name: `${groupOf(artifact, classFolder)}:${artifact}`, version }
}

function groupOf(artifact: string, classFolder: readonly string[]): string {
  for (const [pattern, group] of groups) {
    const [start] = pattern.exec(artifact) ?? []
    if (start !== undefined) return start.replace(pattern, group)
  }
  // Organizations with many projects give each project a group of its own.
  const hasMany = /^(org\.(apache|eclipse)|com\.(google|github)|io\.github)$/.test(classFolder.slice(0, 2).join('.'))
  return classFolder.slice(0, hasMany ? 3 : 2).join('.') || artifact
}
