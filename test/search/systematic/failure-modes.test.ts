import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { serviceKinds } from '../../../src/simulator/simulation/calls/service-kinds.ts'
import { cells, getSide, nameMode, trafficModes } from './victim-cells.ts'
import { checkCell } from './victim-check.ts'
import { victims } from './victims.ts'

const manual = ['service-faults.md', 'internals/systematic-runs.md']
  .map((page) => readFileSync(new URL(`../../../docs/${page}`, import.meta.url), 'utf8'))
  .join('\n')

/** Returns the cells of each row of the manual's tables with this heading. */
function readRows(heading: string): string[][] {
  return manual
    .split('\n\n')
    .filter((block) => block.startsWith(heading))
    .flatMap((table) => table.split('\n').slice(2))
    .map((row) => row.slice(2, -2).split(' | '))
}

const listNames = (cell: string) => [...cell.matchAll(/`(.+?)`/g)].map(([, name]) => name!)

const modeNames = trafficModes.map(nameMode).sort()

test('every mode has a victim of its own', () => {
  expect(Object.keys(victims).sort()).toEqual(modeNames)
})

test('every kind has a mode for each phase, and for each side that it can stop', () => {
  const placed = trafficModes.map((mode) => `${mode.kind} ${mode.phase} ${getSide(mode)}`)
  const promised = Object.entries(serviceKinds).flatMap(([kind, { scope }]) => {
    if (scope === 'disk') return []
    const isOfDatabase = ['restart', 'failover', 'demotion'].includes(kind)
    const sides = scope !== 'node' ? [null] : isOfDatabase ? ['callee'] : ['caller', 'callee']
    return sides.flatMap((side) => [`${kind} request ${side}`, `${kind} reply ${side}`])
  })
  expect(new Set(placed)).toEqual(new Set(promised))
})

test('the manual lists exactly the kinds and modes that systematic runs try', () => {
  const kinds = readRows('| Kind | What happens at a call |')
    .filter(([, effect]) => !effect!.startsWith('Not tied to a call'))
    .flatMap(([names]) => listNames(names!))
  expect(kinds.sort()).toEqual(Object.keys(serviceKinds).sort())
  const modes = readRows('| Kind | At the request | At the reply |').flatMap(([names, ...phases]) =>
    listNames(names!).flatMap((kind) =>
      ['request', 'reply'].flatMap((phase, index) =>
        phases[index]!.split('; ').map((variant) => `${kind} at the ${phase}: ${variant}`),
      ),
    ),
  )
  expect(modes.sort()).toEqual(modeNames)
})

// `test/product/exhaustive/victims.test.ts` and `test/environments/servers/victims.test.ts` check every cell.
test.for([
  ['drop at the request: at once', 'handlers'],
  ['delay at the reply: for 15 s', 'handlers'],
  ['pause at the request: callee for 70 s', 'inline nodes'],
  ['pause at the reply: caller for 70 s', 'programs'],
  ['pause at the reply: caller for 70 s with timers first', 'inline nodes'],
  ['pause at the reply: caller for 70 s with timers first', 'programs'],
  ['close at the request: after a part', 'inline nodes'],
  ['silence at the request: for 70 s', 'inline nodes'],
  ['silence at the request: for 70 s after a part', 'programs'],
  ['partition at the request: caller for 70 s', 'programs'],
])('a systematic run breaks the victim of %s, in %s', { tags: 'slow' }, ([name, nodeKind]) =>
  checkCell(cells.find((cell) => cell.name === name && cell.nodeKind === nodeKind)!),
)
