// Draws a space-time diagram as SVG. It uses no style sheet, marker or id, so that it looks the same
// in a slide, and a page can have several.

import { escapeMarkup } from '../../simulator/kernel/markup.ts'
import type { Diagram } from './diagram.ts'
import {
  type Label,
  type Layout,
  labelPadding,
  layOutDiagram,
  type PlacedArrow,
  type PlacedRow,
  type Point,
  stepColumnWidth,
} from './layout.ts'
import { fontSize, lineHeight, wrapText } from './text-metrics.ts'

interface SvgOptions {
  /** In px. A diagram with many lanes may be wider. */
  readonly width?: number
  /** Lines of text above the diagram. */
  readonly title?: readonly string[]
  /** Whether to take the colours from the page's CSS variables, which follow its theme. */
  readonly isThemed?: boolean
  /** The index of the event to highlight. */
  readonly selectedEvent?: number | undefined
}

/** The viewer's light theme, by the names of its CSS variables. */
const fixedColours = {
  surface: '#ffffff',
  ink: '#182030',
  muted: '#5b6678',
  line: '#dde2ea',
  accent: '#1f5fbf',
  'accent-soft': '#e4edfb',
  bad: '#b3261e',
  'bad-soft': '#fdecea',
  'warn-soft': '#fff4d6',
}
type Colours = typeof fixedColours
const themedColours = Object.fromEntries(
  Object.keys(fixedColours).map((name) => [name, `var(--${name})`]),
) as Colours

const pointRadius = 3
const arrowhead = { length: 8, halfWidth: 3.2 }
const titlePadding = 8
const titleLinesMax = 4

export function renderDiagramSvg(diagram: Diagram, options: SvgOptions = {}): string {
  const { title = [], selectedEvent } = options
  const colours = options.isThemed ? themedColours : fixedColours
  const layout = layOutDiagram(diagram, options.width ?? 960)
  const { width, lanes, rows } = layout
  const titleLines = title.flatMap((text) =>
    wrapText(text, width - 2 * titlePadding, titleLinesMax),
  )
  const top = title.length === 0 ? 0 : -(titleLines.length * lineHeight + 2 * titlePadding)
  const height = layout.height - top
  const attributes = {
    xmlns: 'http://www.w3.org/2000/svg',
    viewBox: `0 ${top} ${round(width)} ${height}`,
    width,
    height,
    role: 'img',
    'aria-label': `Space-time diagram of ${lanes.map(({ node }) => node).join(', ')}`,
    'font-family': 'Menlo, Consolas, DejaVu Sans Mono, monospace',
    'font-size': fontSize,
    fill: colours.ink,
  }
  return element('svg', attributes, [
    element('rect', { y: top, width, height, fill: colours.surface }),
    drawText(titleLines, { x: titlePadding, y: top + titlePadding }, { 'font-weight': 'bold' }),
    ...rows
      .filter(({ event }) => event === selectedEvent)
      .map((row) => drawStrip(row, width, { class: 'selected-row', fill: colours['accent-soft'] })),
    ...drawLanes(layout, colours),
    ...layout.arrows.map((arrow) => drawArrow(arrow, colours)),
    ...rows.map((row, index) => drawRow(row, rows[index - 1], layout, colours)),
    drawHeader(layout, colours),
  ])
}

function drawHeader({ width, headerHeight, lanes }: Layout, colours: Colours): string {
  return element('g', { class: 'lane-header', 'font-weight': 'bold', 'text-anchor': 'middle' }, [
    element('rect', { width, height: headerHeight, fill: colours.surface }),
    element('line', { x2: width, y1: headerHeight, y2: headerHeight, stroke: colours.line }),
    ...lanes.map(({ x, lines }) =>
      drawText(lines, { x, y: (headerHeight - lines.length * lineHeight) / 2 }),
    ),
  ])
}

/** A partition surrounds a lane, and a crash or a pause covers it. */
function drawLanes({ lanes, outages, headerHeight, height }: Layout, colours: Colours): string[] {
  const styles = {
    cut: { width: 22, fill: colours['bad-soft'], stroke: colours.bad, 'stroke-dasharray': '3 3' },
    down: { width: 8, fill: colours.bad },
    paused: { width: 8, fill: colours['warn-soft'], stroke: colours.muted },
  }
  const drawOutages = (kind: keyof typeof styles) =>
    outages
      .filter((outage) => outage.kind === kind)
      .map(({ x, top, bottom, label }) => {
        const box = { x: x - styles[kind].width / 2, y: top, height: bottom - top, rx: 3 }
        return element('rect', { ...box, ...styles[kind] }, [createTooltip(label)])
      })
  const lifeline = { y1: headerHeight, y2: height, stroke: colours.muted, 'stroke-opacity': 0.5 }
  return [
    ...drawOutages('cut'),
    ...lanes.map(({ x }) => element('line', { x1: x, x2: x, ...lifeline })),
    ...drawOutages('paused'),
    ...drawOutages('down'),
  ]
}

function drawArrow({ message, start, control, end }: PlacedArrow, colours: Colours): string {
  const { ended, isLost, isFault, isReply } = message
  const colour = message.colour ?? (isLost || isFault ? colours.bad : colours.accent)
  const line = element('path', {
    d: `M${formatPoints([start])}Q${formatPoints([control, end])}`,
    fill: 'none',
    stroke: colour,
    'stroke-width': 1.3,
    'stroke-dasharray': ended === null ? '1 3' : isReply ? '5 3' : undefined,
  })
  if (isLost) {
    const cross = `M${formatPoints([end])}m-4-4l8 8m0-8l-8 8`
    return line + element('path', { d: cross, stroke: colour, 'stroke-width': 2 })
  }
  return (
    line + element('polygon', { points: formatPoints(shapeArrowhead(control, end)), fill: colour })
  )
}

/** Returns the corners of an arrowhead that touches the point at `to`. */
function shapeArrowhead(from: Point, to: Point): Point[] {
  const [dx, dy] = [to.x - from.x, to.y - from.y]
  const length = Math.sqrt(dx * dx + dy * dy)
  const offset = (back: number, aside: number) => ({
    x: to.x - (back * dx + aside * dy) / length,
    y: to.y - (back * dy - aside * dx) / length,
  })
  const base = pointRadius + arrowhead.length
  return [
    offset(pointRadius - 1, 0),
    offset(base, arrowhead.halfWidth),
    offset(base, -arrowhead.halfWidth),
  ]
}

function drawRow(
  row: PlacedRow,
  previous: PlacedRow | undefined,
  { gutter }: Layout,
  colours: Colours,
): string {
  const { point, time, labels, isObserved } = row
  const [step] = row.steps
  const timeStyle = { 'text-anchor': 'end', fill: colours.muted }
  return element('g', { 'data-step': step }, [
    step === undefined || step === previous?.steps[0] ? '' : drawStepNumber(row, colours),
    time === '' ? '' : drawText([time], { x: gutter, y: point.y - lineHeight / 2 }, timeStyle),
    isObserved ? element('circle', { cx: point.x, cy: point.y, r: pointRadius }) : '',
    ...labels.map((label) => drawLabel(label, point, colours)),
  ])
}

function drawStepNumber({ steps, labels, point: { y } }: PlacedRow, colours: Colours): string {
  const x = stepColumnWidth / 2 + 2
  const fill = labels.some(({ isFault }) => isFault) ? colours.bad : colours.muted
  const style = { 'text-anchor': 'middle', 'font-size': fontSize - 1, fill: colours.surface }
  return (
    element('circle', { cx: x, cy: y, r: 8.5, fill }) +
    drawText([String(steps[0])], { x, y: y - lineHeight / 2 }, style)
  )
}

function drawLabel(
  { kind, text, lines, isFault, colour, ...box }: Label,
  point: Point,
  colours: Colours,
): string {
  const ink = { message: colours.accent, send: colours.muted, note: colours.ink }[kind]
  const fill = kind === 'note' ? colours[isFault ? 'bad-soft' : 'warn-soft'] : colours.surface
  return element('g', { fill: colour ?? (isFault ? colours.bad : ink) }, [
    lines.length > 1 ? createTooltip(text) : '',
    // An arrow that passes behind a label stays faintly visible.
    element('rect', { ...box, rx: 3, fill, 'fill-opacity': 0.7 }),
    box.x + box.width < point.x
      ? drawText(lines, { x: box.x + box.width - labelPadding, y: box.y }, { 'text-anchor': 'end' })
      : drawText(lines, { x: box.x + labelPadding, y: box.y }),
  ])
}

function drawStrip({ top, bottom }: PlacedRow, width: number, style: Attributes): string {
  return element('rect', { y: top, width, height: bottom - top, ...style })
}

/** `y` is the top of the first line. */
function drawText(lines: readonly string[], { x, y }: Point, style: Attributes = {}): string {
  return lines
    .map((line, index) =>
      element('text', { x, y: y + fontSize + index * lineHeight, ...style }, [escapeMarkup(line)]),
    )
    .join('')
}

function createTooltip(text: string): string {
  return element('title', {}, [escapeMarkup(text)])
}

type Attributes = Readonly<Record<string, string | number | undefined>>

/** @param children Markup. The attributes are escaped here. */
function element(name: string, attributes: Attributes, children: readonly string[] = []): string {
  const pairs = Object.entries(attributes).map(([key, value]) => {
    if (value === undefined) return ''
    return ` ${key}="${typeof value === 'number' ? round(value) : escapeMarkup(value)}"`
  })
  return `<${name}${pairs.join('')}>${children.join('')}</${name}>`
}

function formatPoints(points: readonly Point[]): string {
  return points.map(({ x, y }) => `${round(x)},${round(y)}`).join(' ')
}

function round(length: number): number {
  return Math.round(length * 10) / 10
}
