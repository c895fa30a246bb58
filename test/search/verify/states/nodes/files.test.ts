import { expect, it } from 'vitest'
import filesInAnyOrder from '../../../../../scenarios/storage/files-reach-the-disk-in-any-order.ts'
import {
  always,
  defineNode,
  ms,
  scenario,
  seconds,
  simulate,
  type VerifyStep,
  verify,
} from '../../../../../src/engine.ts'

const labels = (steps: readonly VerifyStep[]) =>
  steps.map(({ type, timer, file }) => timer ?? (file === undefined ? type : `${type} ${file}`))

it('finds a crash between two files, and a run shows it as well', () => {
  const found = verify(filesInAnyOrder)
  expect(found.verdict).toBe('shown')
  const violation = found.violations[0]!
  expect(labels(violation.steps)).toEqual(['begin', 'enter', 'writeBack count', 'crash', 'restart'])
  const run = simulate(filesInAnyOrder, { plan: violation.plan })
  expect(run.violations.map(({ property }) => property)).toEqual(['every counted entry is there'])
})

/**
 * Counts an entry once the log is synced. The bug is to read the log's length after the fsync
 * instead of before.
 */
const counter = defineNode('counter', {
  initial: ({ looksTooLate }: { looksTooLate: boolean }) => ({
    entries: 0,
    synced: 0,
    counted: 0,
    looksTooLate,
  }),
  boot(state, ctx) {
    state.entries = ctx.disk.read('log').length
    state.synced = state.entries
    state.counted = ctx.disk.read('count')[0] ?? 0
    ctx.after(ms(10), 'enter')
  },
  timeout: {
    enter(state, ctx) {
      ctx.disk.append('log', Uint8Array.of(1))
      state.entries++
      ctx.disk.fsync('log', 'logged')
      if (state.entries < 3) ctx.after(ms(10), 'enter')
    },
  },
  disk: {
    logged(state, { ok }, ctx) {
      if (!ok) return
      state.synced = state.looksTooLate ? state.entries : state.synced + 1
      ctx.disk.write('count', 0, Uint8Array.of(state.synced))
      state.counted = state.synced
    },
  },
})

const counting = (looksTooLate: boolean) =>
  scenario({
    title: 'Entries are counted when they are on the disk',
    nodes: { n1: counter({ looksTooLate }) },
    until: seconds(1),
    holds: [
      always(
        'every counted entry is there',
        counter,
        ([state]) => state!.counted <= state!.entries,
      ),
    ],
    verify: { crashes: 2, timeouts: 3 },
  })

it('an fsync covers what was written before it, and no more', () => {
  expect(verify(counting(false)).verdict).toBe('verified')
  const late = counting(true)
  const { verdict, violations } = verify(late)
  expect(verdict).toBe('violated')
  expect(labels(violations[0]!.steps)).toContain('synced log')
  expect(simulate(late, { plan: violations[0]!.plan }).violations).toHaveLength(1)
})

it('rejects files together with a clock', () => {
  const timed = { ...counting(false), verify: { clock: { tick: ms(10), until: ms(50) } } }
  expect(() => verify(timed)).toThrow(
    /not to use ctx.disk .* Leave out clock, synchronous and symmetry/,
  )
})
