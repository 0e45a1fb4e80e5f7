import { TarType } from '#base/tar/header.js'
import { tarOf } from '#base/tar/writer.js'

/** A file of a context: its content, or what else it is. A hard link names another file of the same variant. */
export type ContextEntry =
  | string
  | Buffer
  | { content: string; mode: number }
  | { directoryMode: number }
  | { symlink: string }
  | { hardLink: string }

/**
 * A part of a build. In all texts, `@` stands for the name of the part. Its files are in the directory `@` of the context,
 * and it writes to `/tmp/@`, so that any parts fit together.
 */
export interface Variant {
  /** Instructions of the last stage. */
  lines?: string[]
  /** Stages before it, which may start from `tools`, a busybox. */
  stages?: string[]
  /** The base of the last stage. */
  base?: string
  files?: Record<string, ContextEntry>
  /** Lines of the `.dockerignore`. */
  ignore?: string[]
  /** The flags of `skep build`. */
  flags?: string[]
}

/** Writes down what a command sees of the steps before it. */
export const probe = 'RUN (env | grep -v HOSTNAME | sort; id; pwd) >/tmp/@'

const each = <T>(values: readonly T[], variantOf: (value: T) => Variant): Variant[] => values.map(variantOf)
const instructions = (...texts: string[]): Variant[] => each(texts, (text) => ({ lines: [text], files }))
const settings = (...texts: string[]): Variant[] => each(texts, (text) => ({ lines: [text, probe] }))
const withArgument = (text: string, ...values: string[]): Variant[] =>
  each(values, (value) => ({ lines: ['ARG @', text], files, flags: ['--build-arg', `@=${value}`] }))
const withFiles = (text: string, ...all: Record<string, ContextEntry>[]): Variant[] =>
  each(all, (files) => ({ lines: [text], files }))
const withStage = (text: string, ...commands: string[]): Variant[] =>
  each(commands, (command) => ({
    stages: ['FROM tools AS @-source', `RUN mkdir /s; cd /s; ${command}`],
    lines: [text],
  }))
const script = (start: string, body: string): string => `${start}\n${body}\nEOF`

const archive = (content: string, uid = 7): Buffer =>
  tarOf({ name: './', type: TarType.directory, mode: 0o700, uid }, { name: './in', content, uid, mode: 0o644 })
const files = { a: 'a', b: 'b', 'd/a': 'inner', 'e/a': 'inner', 'x.tar': archive('x') }
const listMount = 'cd /m; (stat -c "%n %a %u" . *; cat *) >/tmp/@ 2>&1; true'

/**
 * Parts whose variants differ in one thing. The first two variants of each are those that a key most easily confuses, and
 * they write other files.
 */
export const fileParts: Record<string, Variant[]> = {
  owner: withArgument('COPY --chown=$@ @/a /tmp/@', '11', '12', '11:12', 'daemon', 'nobody'),
  mode: withArgument('ADD --chmod=$@ @/d /tmp/@', '755', '700', 'u+x', 'go-r'),
  source: withArgument('COPY @/$@ /tmp/@/', 'a', 'b', 'd', 'e', '?', '*.tar'),
  target: withArgument('COPY @/a /tmp/@/$@', 'x', 'x/', 'y', 'x/y'),
  exclude: withArgument('COPY --exclude=$@ @ /tmp/@', 'a', 'b', '**/a', 'd', 'none'),
  argument: withArgument('RUN echo "$@" >/tmp/@', '1', '2', '', '1 2'),
  document: withArgument(script('COPY <<EOF /tmp/@', 'is $@'), '1', '2', '"1"'),
  copying: instructions(
    ...['COPY @/d /tmp/@', 'COPY --parents @/d /tmp/@', 'COPY --parents @/e /tmp/@', 'COPY --parents @/./e /tmp/@'],
    ...['COPY --link @/d /tmp/@', 'COPY --link --chown=5 @/d /tmp/@', 'COPY @/a @/d /tmp/@/', 'COPY @/d @/a /tmp/@/'],
  ),
  unpacking: instructions(
    ...['ADD @/x.tar /tmp/@/', 'COPY @/x.tar /tmp/@/', 'ADD --unpack=false @/x.tar /tmp/@/'],
    'ADD --chown=0 @/x.tar /tmp/@/',
  ),
  words: instructions(
    ...['RUN ["sh", "-c", "echo $# >/tmp/@", "0", "a b"]', 'RUN ["sh", "-c", "echo $# >/tmp/@", "0", "a", "b"]'],
    ...['RUN echo $# >/tmp/@ 0 a b', 'RUN ["/bin/sh", "-c", "echo $# >/tmp/@", "0", "a", "b"]'],
  ),
  scripts: instructions(
    ...[script('RUN <<EOF', '#!/bin/sh\necho 1 >/tmp/@'), script('RUN <<EOF', '#!/bin/sh\necho 2 >/tmp/@')],
    ...[script('RUN <<EOF', 'echo 2 >/tmp/@'), script('RUN cat <<EOF >/tmp/@', '$PATH')],
    ...[script('RUN cat <<"EOF" >/tmp/@', '$PATH'), script('COPY <<EOF /tmp/@', '$PATH')],
    script('COPY <<"EOF" /tmp/@', '$PATH'),
  ),
  network: instructions(...['none', 'host'].map((mode) => `RUN --network=${mode} ls /sys/class/net >/tmp/@`)),
  environment: settings(
    'ENV @="1 @_2=2"',
    'ENV @=1 @_2=2',
    'ENV @=2',
    'ARG @=2',
    'ENV @=2\nENV --unset @',
    'ENV @=$PATH',
  ),
  defaults: settings('ARG @="1 @_2=2"', 'ARG @=1 @_2=2', 'ARG @', 'ARG @=', 'ENV @=1\nARG @=2', 'ARG @=2\nENV @=1'),
  shell: settings(
    'SHELL ["env", "@=1 @_2=2", "sh", "-c"]',
    'SHELL ["env", "@=1", "@_2=2", "sh", "-c"]',
    'SHELL ["sh", "-c"]',
  ),
  user: each(['1', '1:8', 'nobody', 'root'], (user) => ({ lines: [`USER ${user}`, 'WORKDIR /tmp/@.d', probe] })),
  directory: settings(
    'WORKDIR /tmp/@.a',
    'WORKDIR /tmp/@.b',
    'WORKDIR /tmp/@.a/',
    'WORKDIR /',
    'WORKDIR /tmp\nWORKDIR @.a',
  ),
  context: withFiles(
    'COPY @ /tmp/@',
    ...[{ a: '1', b: '1' }, { a: '1', b: { hardLink: 'a' } }, { a: '1', b: '2' }, { a: '1', c: '1' }, { a: '1' }],
    ...[{ a: { content: '1', mode: 0o755 } }, { a: { symlink: 'b' } }, { a: { symlink: 'c' } }],
    ...[{ a: { directoryMode: 0o755 } }, { a: { directoryMode: 0o700 } }],
  ),
  link: withFiles('COPY @/link /tmp/@', ...['a', 'b', 'd'].map((symlink) => ({ ...files, link: { symlink } })), {
    a: 'other',
    link: { symlink: 'a' },
  }),
  archive: withFiles(
    'ADD @/x.tar /tmp/@',
    { 'x.tar': archive('1') },
    { 'x.tar': archive('1', 8) },
    { 'x.tar': 'text' },
  ),
  ignored: each([['@/a'], ['@/A'], ['@/**/a'], ['@/*', '!@/d/a'], ['**.tar', '!*/x.tar'], []], (ignore) => ({
    lines: ['COPY @ /tmp/@'],
    files,
    ignore,
  })),
  stage: withStage(
    'COPY --from=@-source /s /tmp/@',
    ...[
      'echo 1 >a',
      'echo 1 >a; chown 5 a',
      'echo 2 >a',
      'echo 1 >b',
      'echo 1 >a; chmod 600 a',
      'ln -s b a',
      'ln -s c a',
    ],
  ),
  parents: withStage(
    'COPY --from=@-source --parents /s/* /tmp/@',
    ...['mkdir d; touch d/a', 'mkdir e; touch e/a', 'mkdir -m 700 e; touch e/a', 'mkdir e; touch e/a; chown 5 e'],
  ),
  bound: withFiles(
    `RUN --mount=source=@/[id],target=/m ${listMount}`,
    ...[{ '[id]/a': '1' }, { '[id]/a': '2' }, { '[id]/b': '2' }, { '[id]/b': { content: '2', mode: 0o604 } }],
  ),
  mounted: withStage(
    `RUN --mount=from=@-source,source=/s,target=/m ${listMount}`,
    ...['touch a', 'touch a; chmod 775 .', 'touch a; chown 5 .', 'echo 1 >a'],
  ),
  seeded: withStage(
    `RUN --mount=type=cache,id=@,from=@-source,source=/s,target=/m ${listMount}`,
    'echo 1 >a',
    'echo 2 >a',
  ),
  mounts: instructions(
    ...[
      'type=cache,id=@,uid=5',
      'type=cache,id=@,mode=775',
      'type=cache,id=@,ro',
      'type=tmpfs',
      'source=@/d',
      'source=@/d,rw',
    ].map((mount) => `RUN --mount=${mount},target=/m ${listMount}`),
  ),
}

const based = (...stage: string[]): Variant => ({
  stages: ['FROM tools AS @', ...stage],
  base: '@',
  lines: [probe],
  files,
})

/** Parts that change the configuration or the whole build. */
export const imageParts = {
  platform: each(['linux/amd64', 'linux/arm64', 'linux/arm/v6', 'linux/arm/v7'], (platform) => ({
    base: 'scratch',
    lines: ['COPY --from=tools / /'],
    flags: ['--platform', platform],
  })),
  base: [
    ...[based('ENV @=1'), based('ENV @=2'), based('ONBUILD ENV @=2'), based('ONBUILD COPY @/a /tmp/@.a')],
    ...[based('ONBUILD COPY @/b /tmp/@.a'), based('ONBUILD RUN echo 1 >/tmp/@.a'), based('USER 1'), based('CMD ["a"]')],
    { ...based('ENV @=1'), base: '--reset=env @' },
  ],
  squash: each([['--squash'], []], (flags) => ({ flags, files, lines: ['COPY @/a /tmp/@.a', 'COPY @/b /tmp/@.b'] })),
  host: each(
    [
      ['--add-host', 'db:192.0.2.1'],
      ['--add-host', 'db:192.0.2.2'],
      ['--ulimit', 'nofile=512'],
      ['--shm-size', '8m'],
      [],
    ],
    (flags) => ({ flags, lines: ['RUN (grep db /etc/hosts; ulimit -n; df /dev/shm) >/tmp/@'] }),
  ),
  labels: [
    ...instructions(
      'LABEL a="1 b=2"',
      'LABEL a=1 b=2',
      'LABEL a=1 b=2\nLABEL --unset a',
      'MAINTAINER a',
      'MAINTAINER b',
    ),
    ...each(['a=1', 'a=2'], (label) => ({ flags: ['--label', label] })),
  ],
  command: instructions(
    'CMD a b',
    'CMD ["a b"]',
    'CMD ["a", "b"]',
    'CMD []',
    'ENTRYPOINT a b',
    'ENTRYPOINT ["a", "b"]',
  ),
  volumes: settings('VOLUME ["/v /w"]', 'VOLUME /v /w', 'VOLUME /v', 'VOLUME /v /w\nVOLUME --unset /v'),
  runtime: instructions(
    ...['EXPOSE 80', 'EXPOSE 80/udp', 'STOPSIGNAL SIGINT', 'STOPSIGNAL 9', 'ONBUILD RUN a', 'ONBUILD RUN b'],
    ...['HEALTHCHECK CMD a', 'HEALTHCHECK --interval=5s CMD a', 'HEALTHCHECK --retries=5 CMD a', 'HEALTHCHECK NONE'],
  ),
} satisfies Record<string, Variant[]>
