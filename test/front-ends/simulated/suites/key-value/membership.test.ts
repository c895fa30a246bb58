import { expect, it } from 'vitest'
import { loadVariant } from '../../../../../bench/stores/variants.mjs'
import { selectRun } from './membership/stores.ts'
import { check } from './stores.ts'

/** The first of an episode's runs that shows a bug, if that is not its first run. */
const runNumbers = { 'change-before-commit': 3, 'join-unfenced': 2 }

const run = (variant, episode, options = {}) => {
  const { adapter, tolerates } = loadVariant(variant)
  return check(adapter, { ...selectRun(episode), seeds: undefined, tolerates, ...options })
}

it.each([
  ['members-from-flags', 'replace-all', 'right-members'],
  ['overlapping-changes', 'overlapping-changes', 'right-list'],
  ['stale-change-kept', 'rival-changes', 'right-list'],
  ['change-before-commit', 'early-change', 'right-members'],
  ['removed-leader-counts', 'leaver-in-quorum', 'right-local'],
  ['joiner-counts', 'joiner-in-quorum', 'right-direct'],
  ['change-not-revoked', 'revoked-change', 'right-members'],
  ['late-copy-overwrites', 'repeated-transfer', 'right-shards'],
  ['pending-forgotten', 'stuck-hand-over', 'right-exits'],
  ['joiner-counts-itself', 'stale-donors', 'right-ring'],
  ['refused-copy-acked', 'restarts-in-change', 'right-shards'],
  ['change-expires', 'interrupted-change', 'right-shards'],
  ['sent-keys-skipped', 'interrupted-change', 'right-gives-up'],
  ['removed-server-erased', 'missed-changes', 'right-list'],
  ['members-not-installed', 'missed-changes', 'right-direct'],
  ['members-unsaved', 'compacted-changes', 'right-members'],
  ['join-unfenced', 'late-writes', 'right-shards'],
  ['old-copies-kept', 'join-and-leave', 'right-shards'],
  ['fixed-majority', 'grow-and-shrink', 'right-members'],
])('the bug %s fails in %s, and %s passes', { tags: 'slow' }, async (bug, episode, twin) => {
  expect(
    (await run(bug, episode, { ...selectRun(episode, runNumbers[bug]), fails: /is violated/ }))
      .failed,
  ).toBe(1)
  const { tried } = await run(twin, episode)
  expect([...tried].filter((label) => label.startsWith('open change'))).toEqual([])
})
