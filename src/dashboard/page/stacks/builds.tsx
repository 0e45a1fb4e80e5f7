import './builds.css'
import type { VNode } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { Tone } from '#model/monitoring/health.js'
import { describeBuildResult, type BuildJson } from '#model/stacks/source-build.js'
import { shortCommit } from '#model/stacks/stack-source.js'
import { ErrorNote, Loading, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { Time } from '../components/time.js'
import { formatDuration } from '../format.js'
import { useCall } from '../live/hooks.js'
import { isViewer } from '../live/rights.js'
import { paths } from '../paths.js'

const everyMs = 2_000
/** A reader who is this near to the end keeps seeing the newest line. */
const endDistanceMaxPx = 24

const tones: Readonly<Record<BuildJson['Result'], Tone>> = {
  running: 'busy',
  succeeded: 'good',
  failed: 'bad',
  cancelled: 'idle',
}

/** The builds of a followed stack, the latest first, and the log of one. Viewers may read neither. */
export function Builds({ stack, chosenId }: { stack: string; chosenId: string | null }): VNode | null {
  const { value: builds = [] } = useCall('stack.builds', stack, { everyMs, skip: isViewer.value })
  const chosen = builds.find(({ ID }) => ID === chosenId) ?? builds.at(-1)
  if (!chosen) return null
  const columns: Column<BuildJson>[] = [
    {
      title: 'Commit',
      render: (row) => (
        <a class="stack-revision" href={paths.build(stack, row.ID)} aria-current={row === chosen}>
          <code>{shortCommit(row.Commit)}</code>
        </a>
      ),
    },
    { title: 'Result', render: (row) => <Badge tone={tones[row.Result]} label={row.Result} /> },
    { title: 'Started', render: (row) => <Time at={row.StartedAt} /> },
    {
      title: 'Duration',
      isOptional: true,
      render: (row) => (row.EndedAt ? formatDuration(Date.parse(row.EndedAt) - Date.parse(row.StartedAt)) : '–'),
    },
    { title: 'Subject', isOptional: true, render: (row) => <span class="build-subject">{row.Subject}</span> },
  ]
  return (
    <>
      <Section title="Builds">
        <Table label="Table of builds" columns={columns} rows={builds.toReversed()} keyOf={(row) => row.ID} />
      </Section>
      <BuildLog key={chosen.ID} stack={stack} build={chosen} />
    </>
  )
}

function BuildLog({ stack, build }: { stack: string; build: BuildJson }): VNode {
  const options = build.EndedAt === undefined ? { everyMs } : {}
  const { value: log, error } = useCall('stack.buildLog', { stack, id: build.ID }, options)
  const scroller = useRef<HTMLPreElement>(null)
  const isAtEnd = useRef(true)
  useLayoutEffect(() => {
    if (isAtEnd.current) scroller.current?.scrollTo(0, scroller.current.scrollHeight)
  }, [log])
  const noteScroll = ({
    currentTarget: { scrollHeight, scrollTop, clientHeight },
  }: {
    currentTarget: Element
  }): void => {
    isAtEnd.current = scrollHeight - scrollTop - clientHeight < endDistanceMaxPx
  }
  return (
    <Section title={`Build log of ${shortCommit(build.Commit)}`}>
      <ErrorNote error={error} />
      {log ? (
        <pre
          ref={scroller}
          class="build-log card padded"
          role="group"
          aria-label="Lines of the build log"
          tabIndex={0}
          onScroll={noteScroll}
        >
          {[log.Output.trimEnd(), log.Message, describeBuildResult(log.Build)].filter(Boolean).join('\n\n')}
        </pre>
      ) : (
        error === undefined && <Loading what="the log" />
      )}
    </Section>
  )
}
