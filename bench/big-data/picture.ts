import { seconds } from 'lightcone'
import { type EngineResult, formatGigabytes, formatSeconds } from './comparison.ts'
import { type Activity, interval, type ObservedRun, type Sample } from './observed-run.ts'

const colours = { reading: '#9cc3f0', computing: '#1f5fbf', writing: '#e69f00', uplinks: '#6b7280' }
const legend = {
  reading: 'reads or fetches',
  computing: 'computes',
  writing: 'writes',
  uplinks: 'bytes between racks',
}

// Sizes, px.
const [width, left, right, top, panel, lane, slot, strip] = [860, 64, 24, 40, 150, 14, 6, 24]

const roundToTenth = (value: number) => Math.round(10 * value) / 10
const text = (x: number, y: number, label: string, attributes = '') =>
  `<text x="${roundToTenth(x)}" y="${y}"${attributes}>${label}</text>`

/** Run-length encodes a list. */
function findConstantRuns<Value>(
  values: readonly Value[],
): { value: Value; from: number; length: number }[] {
  const starts = [...values.keys()].filter(
    (index) => index === 0 || values[index] !== values[index - 1],
  )
  return starts.map((from, index) => ({
    value: values[from]!,
    from,
    length: (starts[index + 1] ?? values.length) - from,
  }))
}

const trafficPerSample = (samples: readonly Sample[]) =>
  samples.map(({ uplinkBytes }, index) => uplinkBytes - (samples[index - 1]?.uplinkBytes ?? 0))

/**
 * Draws each run with one lane per machine and the inter-rack traffic below, on a shared time axis.
 */
export function renderDiagram(results: readonly EngineResult[], lossAt: number): string {
  const runs = results.flatMap(({ withoutLoss, withLoss }) => [withoutLoss, withLoss])
  const longest = Math.max(...runs.map(({ samples }) => samples.length))
  const busiest = runs
    .flatMap(({ samples }) => trafficPerSample(samples))
    .reduce((a, b) => Math.max(a, b))
  const step = (width - left - right) / longest
  const xForSecond = (second: number) => roundToTenth(left + (step * seconds(second)) / interval)
  const panels = [
    ...results.map(({ name, withoutLoss }) => renderPanel(name, withoutLoss, step, busiest)),
    ...results.map(
      ({ name, withLoss }) =>
        `${renderPanel(`${name}, m2 dies after ${lossAt} s`, withLoss, step, busiest)}<path d="M${xForSecond(lossAt)} 18v${panel - 32}" stroke="#c81e1e" stroke-width="2"/>`,
    ),
  ]
  const height = top + panels.length * panel + 16
  const every = 30 * Math.ceil((longest * interval) / seconds(400))
  const ticks = Array.from(
    { length: Math.ceil((longest * interval) / seconds(every)) },
    (_, index) => index * every,
  )
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-label="PageRank on MapReduce and on Spark" font-family="system-ui, sans-serif" font-size="12" fill="#182030"><rect width="100%" height="100%" fill="#fff"/>`,
    ...Object.entries(legend).map(
      ([key, label], index) =>
        `<rect x="${left + 150 * index}" y="12" width="12" height="12" fill="${colours[key as Activity]}"/>${text(left + 150 * index + 18, 22, label)}`,
    ),
    ...ticks.map(
      (second) =>
        `<path d="M${xForSecond(second)} ${top}V${height - 24}" stroke="#e8ebf0"/>${text(xForSecond(second), height - 8, `${second} s`, ' text-anchor="middle"')}`,
    ),
    ...panels.map(
      (drawn, index) => `<g transform="translate(0 ${top + index * panel})">${drawn}</g>`,
    ),
    '</svg>\n',
  ].join('\n')
}

function renderPanel(
  title: string,
  { samples, took, uplinkBytes }: ObservedRun,
  step: number,
  busiest: number,
): string {
  const paths = { reading: '', computing: '', writing: '', uplinks: '' }
  const bar = (from: number, length: number, y: number, height: number) =>
    `M${roundToTenth(left + from * step)} ${y}h${roundToTenth(length * step)}v${height}h-${roundToTenth(length * step)}z`
  const labels = samples[0]!.workers.map((_, machine) => {
    const y = 22 + machine * lane
    for (const cpu of [0, 1])
      for (const { value, from, length } of findConstantRuns(
        samples.map(({ workers }) => workers[machine]![cpu]),
      ))
        if (value !== undefined) paths[value] += bar(from, length, y + cpu * slot, slot - 0.5)
    return text(12, y + 9, `m${machine + 1}`)
  })
  const floor = 24 + labels.length * lane + strip
  for (const { value, from, length } of findConstantRuns(
    trafficPerSample(samples).map((bytes) => Math.round((strip * bytes) / busiest)),
  ))
    if (value > 0) paths.uplinks += bar(from, length, floor, -value)
  return [
    text(
      left,
      12,
      `${title}: ${formatSeconds(took)}, ${formatGigabytes(uplinkBytes)} between racks`,
      ' font-weight="600"',
    ),
    ...labels,
    text(12, floor - 4, 'uplinks'),
    ...Object.entries(paths).map(
      ([key, path]) => `<path d="${path}" fill="${colours[key as Activity]}"/>`,
    ),
  ].join('')
}
