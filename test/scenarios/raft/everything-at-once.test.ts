import { expect, test } from 'vitest'
import everythingAtOnce from '../../../scenarios/raft/everything-at-once.ts'
import { type Run, simulate } from '../../../src/engine.ts'
import { cases } from '../../cases.ts'

const seeds = cases(150, 30)

/** Counts each note or fault over a batch of runs. */
function countEvents(runs: readonly Run[], of: 'notes' | 'faults'): Map<string, number> {
  const sums = new Map<string, number>()
  for (const { stats } of runs)
    for (const [label, count] of Object.entries(stats[of]))
      sums.set(label, (sums.get(label) ?? 0) + count)
  return sums
}

test(`${seeds} seeds of everything at once: Figure 3, linearizability and liveness after healing`, {
  tags: 'slow',
}, () => {
  const runs = Array.from({ length: seeds }, (_, seed) =>
    simulate(everythingAtOnce, { seed: seed + 1 }),
  )
  expect(
    runs.filter(({ verdict }) => verdict !== 'passed').map(({ violations }) => violations),
  ).toEqual([])
  const notes = countEvents(runs, 'notes')
  for (const { name } of everythingAtOnce.reaches) expect(notes.get(name), name).toBeGreaterThan(0)
  const faults = countEvents(runs, 'faults')
  for (const kind of [
    'crash',
    'pause',
    'partition',
    'clog',
    'clockJump',
    'clockDrift',
    'fsync-fails',
  ])
    expect(faults.get(kind), kind).toBeGreaterThan(0)
})

test('regression seeds: a server stops redirecting clients to a leader that it no longer hears', {
  tags: 'slow',
}, () => {
  for (const seed of [59, 68, 69, 155, 209])
    expect(simulate(everythingAtOnce, { seed }).violations).toEqual([])
})

test('plain, immutable and recorded runs have the same hash', { tags: 'slow' }, () => {
  for (const seed of [1, 2, 3]) {
    const plain = simulate(everythingAtOnce, { seed, deepHash: true })
    expect(simulate(everythingAtOnce, { seed, deepHash: true, states: 'immutable' }).hash).toBe(
      plain.hash,
    )
    expect(simulate(everythingAtOnce, { seed, deepHash: true, record: true }).hash).toBe(plain.hash)
  }
})
