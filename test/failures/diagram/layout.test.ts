import { expect, it } from 'vitest'
import type { Diagram } from '../../../src/failures/diagram/diagram.ts'
import { type Box, layOutDiagram, type Point } from '../../../src/failures/diagram/layout.ts'
import { renderDiagramSvg } from '../../../src/failures/diagram/svg.ts'
import { measureText } from '../../../src/failures/diagram/text-metrics.ts'
import { Random } from '../../../src/simulator/kernel/random.ts'

const words = ['ok', 'term:', '{a: 1}', '<b>&"', '分散システム', '😀', '\n', 'x'.repeat(70)]
const toMoment = (event: number) => ({ event, at: 700 * Math.floor(event / 3) })

function generateDiagram(random: Random): Diagram {
  const repeat = <T>(min: number, max: number, create: (index: number) => T) =>
    Array.from({ length: random.int(min, max) }, (_, index) => create(index))
  const nodes = repeat(1, 9, (index) => `${random.pick(['n', 'a-long-name-of-a-node-'])}${index}`)
  const createLabel = () => ({
    label: repeat(0, 6, () => random.pick(words)).join(' '),
    isFault: random.chance(1, 5),
    step: random.int(1, 20),
  })
  const messages = repeat(0, 12, (index) => ({
    ...createLabel(),
    from: random.pick(nodes),
    to: random.pick(nodes),
    sent: toMoment(2 * random.int(0, index)),
    ended: random.chance(1, 8) ? null : toMoment(2 * index + 1),
    isLost: random.chance(1, 5),
    isReply: false,
  }))
  const notes = repeat(0, 8, () => ({
    ...createLabel(),
    ...toMoment(random.int(0, 24)),
    node: random.pick([null, ...nodes]),
  }))
  return { nodes, messages, notes, outages: [] }
}

const cases = Array.from({ length: 100 }, (_, seed) => {
  const random = new Random(`diagram ${seed}`)
  const diagram = generateDiagram(random)
  return { seed, diagram, layout: layOutDiagram(diagram, random.int(300, 1_200)) }
})

const overlap = (a: Box, b: Box) =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height

/** Contains an arrowhead or a cross at the point. */
const surround = ({ x, y }: Point) => ({ x: x - 11.5, y: y - 11.5, width: 23, height: 16 })

it('no label overlaps another, a point, an arrowhead or the edge', () => {
  for (const { seed, layout } of cases) {
    const { rows, arrows, lanes, gutter, width, height } = layout
    const names = lanes.map(({ x, lines }) => {
      const size = Math.max(...lines.map(measureText))
      return { lines, x: x - size / 2, y: 0, width: size, height: layout.headerHeight }
    })
    const labels = [...names, ...rows.flatMap((row) => row.labels)]
    const marks = [
      ...rows.filter(({ isObserved }) => isObserved).map(({ point }) => point),
      ...arrows.map(({ end }) => end),
    ].map(surround)
    const misplaced = labels.filter(
      (label) =>
        [...labels, ...marks].some((other) => other !== label && overlap(label, other)) ||
        label.lines.some((line) => measureText(line) > label.width) ||
        label.x < gutter ||
        label.x + label.width > width ||
        label.y + label.height > height,
    )
    expect(misplaced, `seed ${seed}`).toEqual([])
  }
})

it('arrows keep the order of all sends and receipts, and reach only the nodes that get them', () => {
  for (const { seed, diagram, layout } of cases) {
    const { arrows, lanes } = layout
    const findLane = ({ x }: Point) => lanes.find((lane) => lane.x === x)?.node
    expect(arrows.map(({ start, end }) => [findLane(start), findLane(end)])).toEqual(
      diagram.messages.map(({ from, to, isLost, ended }) => [
        from,
        isLost || !ended ? undefined : to,
      ]),
    )
    const events = arrows
      .flatMap(({ message, start, end }) => [
        { y: start.y, event: message.sent.event },
        { y: end.y, event: message.ended?.event ?? 1_000 },
      ])
      .sort((a, b) => a.y - b.y || b.event - a.event)
      .map(({ event }) => event)
    expect(events, `seed ${seed}`).toEqual(events.toSorted((a, b) => a - b))
  }
})

it('an arrow bends around a point that lies on its straight line', () => {
  const plain = { label: 'x', isFault: false }
  const route = { from: 'a', to: 'c', sent: toMoment(0), ended: toMoment(2) }
  const { arrows, rows } = layOutDiagram(
    {
      nodes: ['a', 'b', 'c'],
      messages: [{ ...plain, ...route, isLost: false, isReply: false }],
      notes: [{ ...plain, ...toMoment(1), node: 'b' }],
      outages: [],
    },
    600,
  )
  const { start, control, end } = arrows[0]!
  const { y } = rows[1]!.point
  expect((start.y + end.y) / 2).toBe(y)
  expect(Math.abs((start.y + 2 * control.y + end.y) / 4 - y)).toBeGreaterThan(8)
})

it('the SVG has finite coordinates, and labels stay text', () => {
  const empty = { nodes: [], messages: [], notes: [], outages: [] }
  for (const diagram of [empty, ...cases.slice(0, 15).map((each) => each.diagram)])
    expect(renderDiagramSvg(diagram, { title: ['<b>'] })).not.toMatch(/NaN|Infinity|undefined|<b>/)
})
