import { ln } from '../kernel/logarithm.ts'
import { escapeMarkup } from '../kernel/markup.ts'
import { formatQuantity } from './format-quantity.ts'

/** A point of a curve. `error` is the half-width of its 95 % confidence interval. */
export interface Point {
  readonly x: number
  readonly y: number
  readonly error?: number | null
}

export interface Curve {
  readonly name: string
  readonly points: readonly Point[]
}

export interface Axis {
  readonly label: string
  readonly unit: string
  /** For a categorical axis, the labels of positions 0, 1, 2, … */
  readonly words?: readonly string[]
}

/** Curves with shared axes, as plain data. */
export interface Chart {
  readonly title: string
  readonly x: Axis
  readonly y: Axis
  readonly curves: readonly Curve[]
}

// Chart size and margins in pixels.
const width = 640
const height = 300
const left = 78
const right = 18
const top = 52
const bottom = 40

/** Per curve: light-theme colour, dark-theme colour and dash pattern. */
const curveStyles = [
  ['#1f5fbf', '#79aaff', ''],
  ['#a66200', '#f0b040', '7 3'],
  ['#007a6a', '#35c7b0', '2 3'],
  ['#a8407f', '#ee92c4', '9 3 2 3'],
  ['#6a4fc0', '#b3a2ff', '4 2'],
  ['#8a4a2b', '#e0987a', '12 4'],
] as const

/**
 * Renders charts, stacked vertically, as a self-contained SVG. Renderers without CSS `light-dark()`
 * fall back to the attributes.
 */
export function renderChartsSvg(charts: readonly Chart[]): string {
  const colours = curveStyles
    .map(([light, dark], index) => `.lc${index}{--lc:light-dark(${light},${dark})}`)
    .join('')
  const style = `.lightcone-charts{color-scheme:inherit;font:12px system-ui,sans-serif}.lc-ground{fill:light-dark(#fff,#151a23)}.lightcone-charts text{fill:light-dark(#182030,#e4e9f2)}.lc-grid{stroke:light-dark(#dde2ea,#2a3342)}.lc-line{stroke:var(--lc)}.lc-dot,.lc-band{fill:var(--lc)}${colours}`
  const totalHeight = charts.length * height
  const renderedCharts = charts.map(
    (chart, index) => `<g transform="translate(0 ${index * height})">${renderChart(chart)}</g>`,
  )
  return `<svg xmlns="http://www.w3.org/2000/svg" class="lightcone-charts" viewBox="0 0 ${width} ${totalHeight}" width="${width}" height="${totalHeight}" role="img" aria-label="${escapeMarkup(charts.map(({ title }) => title).join(', '))}" font-family="system-ui, sans-serif" font-size="12" style="color-scheme:light dark"><style>${style}</style><rect class="lc-ground" width="${width}" height="${totalHeight}" fill="#fff"/>${renderedCharts.join('')}</svg>`
}

function renderChart({ title, x, y, curves }: Chart): string {
  const points = curves.flatMap((curve) => curve.points)
  const xScale = x.words
    ? createCategoryScale(x.words)
    : createNumericScale(
        points.map((point) => point.x),
        false,
      )
  const yScale = createNumericScale(
    points.map((point) => point.y),
    true,
  )
  const toPixelX = (value: number) =>
    roundPixels(left + xScale.normalize(value) * (width - left - right))
  const toPixelY = (value: number) =>
    roundPixels(height - bottom - yScale.normalize(value) * (height - top - bottom))
  const grid = yScale.ticks.map(
    (tick) =>
      `<path class="lc-grid" d="M${left} ${toPixelY(tick)}H${width - right}" stroke="#dde2ea"/><text x="${left - 6}" y="${toPixelY(tick) + 4}" text-anchor="end">${escapeMarkup(formatQuantity(tick, y.unit))}</text>`,
  )
  const xLabels = xScale.ticks.map(
    (tick) =>
      `<text x="${toPixelX(tick)}" y="${height - bottom + 16}" text-anchor="middle">${escapeMarkup(x.words?.[tick] ?? formatQuantity(tick, x.unit))}</text>`,
  )
  return [
    `<text x="${left}" y="18" font-size="14" font-weight="600">${escapeMarkup(title)}</text>`,
    renderLegend(curves),
    ...grid,
    ...xLabels,
    `<text x="${(left + width - right) / 2}" y="${height - 8}" text-anchor="middle">${escapeMarkup(x.label)}</text>`,
    ...curves.map((curve, index) => renderCurve(curve, index, toPixelX, toPixelY)),
  ].join('')
}

function renderLegend(curves: readonly Curve[]): string {
  let nextX = left
  return curves
    .map(({ name }, index) => {
      const startX = nextX
      // In pixels: the line sample and its gaps, plus an estimated width per character.
      nextX += 40 + 6.5 * name.length
      return `<g class="lc${index % curveStyles.length}">${renderLine(`M${startX} 36h22`, index)}<text x="${startX + 27}" y="40">${escapeMarkup(name)}</text></g>`
    })
    .join('')
}

function renderCurve(
  { points }: Curve,
  index: number,
  toPixelX: (value: number) => number,
  toPixelY: (value: number) => number,
): string {
  const path = points
    .map(({ x, y }, pointIndex) => `${pointIndex === 0 ? 'M' : 'L'}${toPixelX(x)} ${toPixelY(y)}`)
    .join('')
  const [colour] = curveStyles[index % curveStyles.length]!
  const bars = points.map(({ x, y, error }) =>
    error ? `M${toPixelX(x)} ${toPixelY(y - error)}V${toPixelY(y + error)}` : '',
  )
  const dots =
    points.length > 40
      ? ''
      : points
          .map(
            ({ x, y }) =>
              `<circle class="lc-dot" cx="${toPixelX(x)}" cy="${toPixelY(y)}" r="2.5" fill="${colour}"/>`,
          )
          .join('')
  const errorBars =
    bars.join('') === ''
      ? ''
      : `<path class="lc-line" d="${bars.join('')}" stroke="${colour}" stroke-width="5" stroke-opacity=".25"/>`
  return `<g class="lc${index % curveStyles.length}">${errorBars}${renderLine(path, index)}${dots}</g>`
}

function renderLine(path: string, index: number): string {
  const [colour, , dash] = curveStyles[index % curveStyles.length]!
  return `<path class="lc-line" d="${path}" fill="none" stroke="${colour}" stroke-width="1.8"${dash && ` stroke-dasharray="${dash}"`}/>`
}

/** Maps values to positions from 0 to 1 along an axis, and lists the tick values. */
interface Scale {
  readonly normalize: (value: number) => number
  readonly ticks: readonly number[]
}

function createCategoryScale(words: readonly string[]): Scale {
  return {
    normalize: (value) => (value + 0.5) / words.length,
    ticks: words.map((_, index) => index),
  }
}

/**
 * @param isVertical A vertical scale includes 0, or is logarithmic if the values span more than a
 *   factor of 100.
 */
function createNumericScale(values: readonly number[], isVertical: boolean): Scale {
  let [min, max] = getExtent(values)
  if (isVertical && min > 0 && max > 100 * min) return createLogScale(min, max)
  if (isVertical) min = Math.min(0, min)
  if (max === min) max = min + (Math.abs(min) || 1)
  const step = roundStep((max - min) / (isVertical ? 4 : 8))
  // Only the vertical range is extended to whole steps, so that every value lies between grid
  // lines.
  const [from, to] = isVertical
    ? [Math.floor(min / step) * step, Math.ceil(max / step) * step]
    : [min, max]
  const ticks: number[] = []
  for (let count = Math.ceil(from / step - 1e-9); count * step <= to + step * 1e-9; count++)
    ticks.push(Number((count * step).toPrecision(12)))
  return { normalize: (value) => clampToUnit((value - from) / (to - from)), ticks }
}

function getExtent(values: readonly number[]): [least: number, most: number] {
  let min = Infinity
  let max = -Infinity
  for (const value of values) {
    min = Math.min(min, value)
    max = Math.max(max, value)
  }
  return Number.isFinite(min) ? [min, max] : [0, 1]
}

function createLogScale(min: number, max: number): Scale {
  const ticks: number[] = [floorPowerOfTen(min)]
  while (ticks.at(-1)! < max) ticks.push(Number((ticks.at(-1)! * 10).toPrecision(12)))
  const from = ln(ticks[0]!)
  const to = ln(ticks.at(-1)!)
  return {
    normalize: (value) => (value > 0 ? clampToUnit((ln(value) - from) / (to - from)) : 0),
    ticks,
  }
}

/** Rounds up to 1, 2 or 5 times a power of ten. */
function roundStep(length: number): number {
  const power = floorPowerOfTen(length)
  const factor = [1, 2, 5, 10].find((candidate) => candidate * power >= length * (1 - 1e-9)) ?? 10
  return factor * power
}

function floorPowerOfTen(value: number): number {
  let power = 1
  while (power > value) power /= 10
  while (power * 10 <= value) power *= 10
  return power
}

function clampToUnit(fraction: number): number {
  return Math.min(1, Math.max(0, fraction))
}

function roundPixels(pixels: number): number {
  return Math.round(pixels * 10) / 10
}
