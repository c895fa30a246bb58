import { expect, it } from 'vitest'
import { ms } from '../../../src/simulator/kernel/time.ts'
import { type Chart, renderChartsSvg } from '../../../src/simulator/metrics/chart.ts'

const chart = (ys: readonly number[], words?: readonly string[]): Chart => ({
  title: 'latency & <more>',
  x: { label: 'servers', unit: '', ...(words && { words }) },
  y: { label: 'latency', unit: 'µs' },
  curves: [{ name: 'mean', points: ys.map((y, index) => ({ x: index, y, error: 0 })) }],
})

const textsOf = (svg: string) => [...svg.matchAll(/<text[^>]*>([^<]*)</g)].map(([, text]) => text)

it('has round tick labels', () => {
  expect(textsOf(renderChartsSvg([chart([ms(1), ms(3.9), ms(2)])]))).toEqual([
    ...['latency &amp; &lt;more&gt;', 'mean', '0 µs', '1 ms', '2 ms', '3 ms', '4 ms'],
    ...['0', '0.5', '1', '1.5', '2', 'servers'],
  ])
})

it('uses a logarithmic scale for values that are far apart', () => {
  expect(textsOf(renderChartsSvg([chart([ms(2), ms(900)])]))).toEqual(
    expect.arrayContaining(['1 ms', '10 ms', '100 ms', '1 s']),
  )
})

it('labels a categorical axis, and handles degenerate data', () => {
  expect(textsOf(renderChartsSvg([chart([1, 2], ['random', 'two'])]))).toEqual(
    expect.arrayContaining(['random', 'two']),
  )
  for (const ys of [[], [0], [0, 0], [-5, 5]])
    expect(renderChartsSvg([chart(ys)])).not.toMatch(/NaN|Infinity/)
})
