import 'uplot/dist/uPlot.min.css'
import './chart.css'
import type { VNode } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import uPlot from 'uplot'
import { isDark } from '../shell/theme.js'
import { chooseTimeRange } from './chart-points.js'

const heightPx = 140

export interface ChartSeries {
  label: string
  /** One for each time. Null leaves a gap. */
  values: readonly (number | null)[]
  /** The name of a colour in base.css. */
  color?: 'busy' | 'good' | 'warning' | 'bad' | 'accent' | 'muted'
  /** A dashed line without a fill, for a limit or a reservation. */
  isReference?: boolean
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
  const data = [times, ...series.map(({ values }) => values)] as uPlot.AlignedData
  useEffect(() => {
    const parent = element.current
    if (!parent) return undefined
    const created = new uPlot(createOptions(parent, series, format), data, parent)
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

function createOptions(
  parent: HTMLElement,
  series: readonly ChartSeries[],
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
  return {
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
        values: (_plot, ticks, _axis, _space, step) => ticks.map((tick) => formatTime(tick, step < 60)),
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
        value: (_plot, seconds: number | null) => (seconds === null ? 'now' : formatTime(seconds, true)),
      },
      ...series.map(
        ({ label, color = 'busy', isReference }): uPlot.Series => ({
          label,
          stroke: resolveColor(color),
          width: 1.5,
          points: { show: false },
          ...(isReference ? { dash: [4, 4] } : { fill: resolveColor(color, 0.1) }),
          value(plot, value: number | null, index, pointIndex) {
            const shown = pointIndex === null ? [...(plot.data[index] ?? [])].findLast((one) => one != null) : value
            return shown == null ? '–' : format(shown)
          },
        }),
      ),
    ],
  }
}
