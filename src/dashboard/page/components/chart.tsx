import 'uplot/dist/uPlot.min.css'
import './chart.css'
import type { VNode } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import uPlot from 'uplot'
import { isDark } from '../shell/theme.js'
import { chooseTimeRange } from './chart-points.js'
import { formatMinute } from './time.js'

const heightPx = 140
/** A chart of a longer time names the days. */
const timesOnlySecondsMax = 6 * 3_600

export interface ChartSeries {
  label: string
  /** One for each time. Null leaves a gap. */
  values: readonly (number | null)[]
  /** The name of a colour in base.css. */
  color?: 'busy' | 'good' | 'warning' | 'bad' | 'accent' | 'muted'
  /** A dashed line without a fill, for a limit or a reservation. */
  isReference?: boolean
  /** The times of upright dashed lines in its colour. */
  marks?: readonly number[]
}

interface ChartProps {
  title: string
  /** Seconds since 1970, ascending. */
  times: readonly number[]
  series: readonly ChartSeries[]
  format(value: number): string
}

/** Lines over time, from zero. The legend has the values under the pointer, or else the latest ones. */
export function Chart({ title, times, series, format }: ChartProps): VNode {
  const element = useRef<HTMLDivElement>(null)
  const plot = useRef<uPlot | undefined>(undefined)
  const latest = useRef(series)
  latest.current = series
  const data = [times, ...series.map(({ values }) => values)] as uPlot.AlignedData
  useEffect(() => {
    const parent = element.current
    if (!parent) return undefined
    const created = new uPlot(
      createOptions(parent, () => latest.current, format),
      data,
      parent,
    )
    const observer = new ResizeObserver(() => created.setSize({ width: parent.clientWidth, height: heightPx }))
    observer.observe(parent)
    plot.current = created
    return () => {
      observer.disconnect()
      created.destroy()
    }
  }, [isDark.value, series.map(({ label }) => label).join()])
  useEffect(() => plot.current?.setData(data), [times, series])
  return (
    <figure class="chart card padded">
      <figcaption>{title}</figcaption>
      <div ref={element} />
    </figure>
  )
}

/** The end of the scale, high enough that its labels do not all read as zero. */
function chooseTop(max: number, format: ChartProps['format']): number {
  let top = max > 0 ? max * 1.1 : 1
  while (top < 1 && format(top / 10) === format(0)) top *= 2
  return top
}

/** A time after the last point is drawn at that point. */
function drawUprightLines(plot: uPlot, times: readonly number[], color: string): void {
  const { ctx, bbox } = plot
  ctx.save()
  ctx.strokeStyle = color
  ctx.lineWidth = uPlot.pxRatio
  ctx.setLineDash([3 * uPlot.pxRatio, 3 * uPlot.pxRatio])
  ctx.beginPath()
  for (const time of times) {
    const x = Math.min(plot.valToPos(time, 'x', true), bbox.left + bbox.width)
    ctx.moveTo(x, bbox.top)
    ctx.lineTo(x, bbox.top + bbox.height)
  }
  ctx.stroke()
  ctx.restore()
}

function createOptions(
  parent: HTMLElement,
  readSeries: () => readonly ChartSeries[],
  format: ChartProps['format'],
): uPlot.Options {
  // A canvas knows neither variables nor `light-dark()`.
  const resolveColor = (name: string, alpha = 1): string => {
    parent.style.color = `var(--${name})`
    const { color } = getComputedStyle(parent)
    parent.style.color = ''
    return color.replace(')', `, ${alpha})`)
  }
  const axis = { stroke: resolveColor('muted'), font: '11px system-ui, sans-serif', ticks: { show: false } }
  const formatTime = (seconds: number, withSeconds: boolean): string =>
    new Date(seconds * 1000).toLocaleTimeString('en-GB', { timeStyle: withSeconds ? 'medium' : 'short' })
  // Many fills over each other hide the lines.
  const isFilled = readSeries().filter(({ isReference }) => !isReference).length <= 2
  const isLong = ({ scales: { x } }: uPlot): boolean => (x?.max ?? 0) - (x?.min ?? 0) > timesOnlySecondsMax
  const formatTick = (seconds: number, step: number): string => {
    const date = new Date(seconds * 1000)
    const isMidnight = step >= 3_600 && date.getHours() === 0
    return isMidnight
      ? date.toLocaleDateString('en-GB', { day: 'numeric', month: 'short' })
      : formatTime(seconds, step < 60)
  }
  const drawMarks = (plot: uPlot): void => {
    for (const { marks = [], color = 'busy' } of readSeries()) drawUprightLines(plot, marks, resolveColor(color))
  }
  return {
    hooks: { draw: [drawMarks] },
    width: parent.clientWidth,
    height: heightPx,
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      x: { range: ({ data: [times] }) => chooseTimeRange([...times]) },
      y: { range: (_plot, _min, max) => [0, chooseTop(max, format)] },
    },
    axes: [
      {
        ...axis,
        size: 24,
        space: 80,
        grid: { show: false },
        values: (_plot, ticks, _axis, _space, step) => ticks.map((tick) => formatTick(tick, step)),
      },
      {
        ...axis,
        size: 64,
        grid: { stroke: resolveColor('line'), width: 1 },
        values: (_plot, ticks) => ticks.map(format),
      },
    ],
    series: [
      {
        label: 'Time',
        value(plot, seconds: number | null) {
          if (seconds === null) return 'now'
          return isLong(plot) ? formatMinute(seconds * 1000) : formatTime(seconds, true)
        },
      },
      ...readSeries().map(
        ({ label, color = 'busy', isReference }): uPlot.Series => ({
          label,
          stroke: resolveColor(color),
          width: 1.5,
          points: { show: false },
          ...(isReference ? { dash: [4, 4] } : isFilled && { fill: resolveColor(color, 0.1) }),
          value(plot, value: number | null, index, pointIndex) {
            const shown = pointIndex === null ? [...(plot.data[index] ?? [])].findLast((one) => one != null) : value
            return shown == null ? '–' : format(shown)
          },
        }),
      ),
    ],
  }
}
