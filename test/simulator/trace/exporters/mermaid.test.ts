import mermaid from 'mermaid'
import { expect, it } from 'vitest'
import { formatTime, seconds } from '../../../../src/simulator/kernel/time.ts'
import { simulate } from '../../../../src/simulator/simulation/simulate.ts'
import { mermaidDiagram } from '../../../../src/simulator/trace/exporters/mermaid.ts'
import { Journal } from '../../../../src/simulator/trace/journal.ts'
import { forgetfulVoters } from '../../../failures/shrink/forgetful-voters.ts'
import { nodes, events as recorded } from './recorded.ts'

/** Renders a diagram with Mermaid itself, and reads its participants, arrows and notes. */
async function read(lines: Iterable<string>) {
  const { svg, warnings } = await mermaid.render('diagram', [...lines].join('\n'))
  expect(warnings).toEqual([])
  const findGroups = (name: string) =>
    [...svg.matchAll(new RegExp(`<g class="${name}".*?</g>`, 'gs'))].map(([group]) => group)
  const readText = (group: string) => group.replace(/<.*?>/gs, '')
  const readHeight = (group: string) => Number(/<text [^>]*\by="([\d.]+)"/.exec(group)![1])
  const readArrow = (group: string) =>
    group.includes('<polyline') ? 'CROSS' : group.includes('dasharray') ? 'DOTTED' : 'SOLID'
  const messages = findGroups('(?:message|note-over)')
    .sort((first, second) => readHeight(first) - readHeight(second))
    .map((group) => {
      const [, from, to] = /data-id="m:(\w+)&gt;(\w+)/.exec(group) ?? []
      return { from, to, message: readText(group), type: from ? readArrow(group) : 'NOTE' }
    })
  return { actors: findGroups('actor-top').map(readText), messages }
}

it('Mermaid reads a diagram with all nodes and all events, in order', {
  tags: 'slow',
}, async () => {
  // With the notes on overtaken messages, the whole run exceeds Mermaid's limit.
  const events = [...recorded].slice(0, 600)
  const { actors, messages: all } = await read(mermaidDiagram(events, nodes))
  const messages = all.filter(({ message }) => !message.includes(' sends '))
  expect(actors).toEqual(nodes)
  expect(messages.length).toBe(events.length)
  const arrows = { deliver: 'SOLID', lost: 'CROSS', corrupted: 'DOTTED' } as const
  for (const [index, { type, from, to, message }] of messages.entries()) {
    const { kind, node, peer } = events[index]!
    expect(type).toBe(node && peer && kind in arrows ? arrows[kind as keyof typeof arrows] : 'NOTE')
    if (type === 'SOLID')
      expect([nodes[Number(from.slice(1))], nodes[Number(to.slice(1))]]).toEqual([peer, node])
    expect(message).toContain(formatTime(events[index]!.at))
  }
})

it("a run that is too long is reduced to the violation's causes, the faults and the last events", () => {
  const { trace } = simulate({ ...forgetfulVoters, until: seconds(10) }, { seed: 1, record: true })
  const events = [...trace!.events]
  const lines = [...mermaidDiagram(events, nodes)]
  const text = lines.join('\n')
  expect(text.length).toBeLessThanOrEqual(50_000)
  expect(text.length).toBeGreaterThan(45_000)
  const [, shown, all] = /: (\d+) of (\d+) events: /.exec(lines[nodes.length + 1]!)!
  const eventLines = lines.filter((line) => !line.includes(' sends '))
  expect([Number(shown), Number(all)]).toEqual([
    eventLines.length - nodes.length - 2,
    events.length,
  ])
  const faults = events.filter(({ kind }) => kind === 'fault')
  expect(lines.filter((line) => line.includes(' ✂ ') && !line.includes('over:'))).toHaveLength(
    faults.length,
  )
  expect(lines.at(-1)).toContain(formatTime(events.at(-1)!.at))
})

it('Mermaid parses text that resembles its syntax as plain text', async () => {
  const journal = new Journal(['a', 'b'])
  journal.add('note', 0, 0, -1, -1, 'end')
  journal.add('note', 0, 0, -1, -1, 'x: y ; z # %% <b> "c" \\ -->> \n loop for ever')
  journal.add('deliver', 0, 1, 0, -1, { type: 'end', to: 'all: ; %%{init: {}}%%' })
  const { messages } = await read(mermaidDiagram(journal, ['a', 'b']))
  expect(messages.map(({ type }) => type)).toEqual(['NOTE', 'NOTE', 'SOLID'])
})

it('special characters are written as entity codes', () => {
  const journal = new Journal(['a', 'b'])
  journal.add('deliver', 1_500, 1, 0, -1, { type: 'set', to: 'x;#<y>%%' })
  journal.add('note', 2_000, 0, -1, -1, 'two\nlines')
  expect([...mermaidDiagram(journal, ['a', 'b'])]).toEqual([
    'sequenceDiagram',
    '  participant p0 as a',
    '  participant p1 as b',
    '  p0->>p1: 1.5 ms set {to: "x#59;#35;#60;y#62;#37;#37;"}',
    '  Note over p0: 2 ms a note: two lines',
  ])
})
