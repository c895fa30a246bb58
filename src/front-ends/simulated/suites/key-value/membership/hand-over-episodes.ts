// The episodes on the data that a change of membership moves. A missing copy shows only while the
// servers that have one are away, so most scripts end with reads during a partition.

import type { Tolerance } from '../../../../../protocols/conformance/fault-profiles.ts'
import type { Random } from '../../../../../simulator/kernel/random.ts'
import { listOthers, repeat, restart, stop, update } from '../rough-scripts.ts'
import {
  all,
  awaitReplies,
  connectionTimeouts,
  cut,
  drawStop,
  type Episode,
  first,
  followers,
  heal,
  leader,
  second,
  slow,
  wait,
} from '../step-builders.ts'
import type { Role, Step } from '../steps.ts'
import {
  awaitChange,
  changed,
  changeUnderLoad,
  complete,
  cutOff,
  everyone,
  fill,
  grow,
  keyCount,
  leave,
  mayStopAny,
  putMany,
  readAll,
  request,
  restartAll,
  settle,
  start,
  unchanged,
} from './change-scripts.ts'

const rewriteAll = (to: readonly Role[]): Step => ({ type: 'rewrite-all', to })

/** The faults and requests that accompany a change, which has begun but is not yet requested. */
type Disturbance = (random: Random, tolerates: Tolerance) => Step[]

/** Adds and removes a server in turn. `first` has the best copies after each disturbance. */
function disturbChanges(
  random: Random,
  tolerates: Tolerance,
  disturbances: readonly Disturbance[],
  initialKeys = keyCount,
): Step[] {
  return [
    ...fill(initialKeys),
    ...repeat(random, disturbances.length, (index) => [
      index % 2 === 0 ? start : leave(random.pick(['oldest', 'leader', 'second'])),
      ...disturbances[index]!(random, tolerates),
      complete,
      // The first read of a key may repair it, so it must do without those copies.
      cutOff(first),
      readAll([...changed, ...second, ...leader]),
    ]),
  ]
}

/** Long enough for a store's own timeouts to fire, which may be several election timeouts. */
const outageTimeouts = 5

/** The ranges from which three changes draw how many messages pass before their outage. */
const messageRanges = {
  any: [
    [1, 6],
    [7, 12],
    [13, 24],
  ],
  changed: [
    [1, 4],
    [5, 6],
    [7, 10],
  ],
} as const

const awaitMessages = (count: number, of?: Role): Step => ({
  type: 'await-messages',
  count,
  ...(of && { of }),
})

/** A server that restarts while it is cut off has only its disk to go by. */
type Outage = 'cut off' | 'stopped' | 'restarted and cut off'

/** After the point, the victim is away for long, and all keys change before it returns. */
const interrupt =
  (victim: Role, how: Outage, point: Step): Disturbance =>
  (random, tolerates) => {
    const victims = [victim]
    const halt = stop(drawStop(random, tolerates), victims)
    const outages = {
      'cut off': [cutOff(victims)],
      stopped: [halt],
      'restarted and cut off': [halt, cutOff(victims), restart(victims)],
    }
    return [
      slow,
      request(),
      point,
      ...outages[mayStopAny(tolerates) ? how : 'cut off'],
      wait(outageTimeouts),
      rewriteAll(everyone),
    ]
  }

/** For three additions and three removals, in turn. */
function drawInterruptions(random: Random): Disturbance[] {
  const drawThree = (victims: readonly Role[], of?: 'changed') => {
    const outages = random.shuffle<Outage>(['cut off', 'stopped', 'restarted and cut off'])
    const ranges = random.shuffle([...messageRanges[of ?? 'any']])
    return random.shuffle([...victims]).map((victim, index) => {
      const [min, max] = ranges[index]!
      return interrupt(victim, outages[index]!, awaitMessages(random.int(min, max), of))
    })
  }
  const additions = drawThree(['changed', ...random.sample(everyone, 2)], 'changed')
  const removals = drawThree(['changed', ...random.sample(all, 2)])
  return additions.flatMap((addition, index) => [addition, removals[index]!])
}

/** The victims miss the beginning of the change, and no request notifies them of it. */
const missStart =
  (victims: readonly Role[]): Disturbance =>
  (random) => [stop('kill', victims), request(), wait(random.pick([0.2, 1]))]

/** A server that has just restarted may not know which keys it has given away. */
const restartMidway: Disturbance = (random, tolerates) => [
  slow,
  request(),
  awaitMessages(random.int(1, 10), 'changed'),
  ...restartAll(random, tolerates),
  wait(0.02),
  rewriteAll(all),
]

/** One server is back before any timeout fires, and the change may have ended without it. */
const stopBriefly: Disturbance = (random, tolerates) => [
  slow,
  request(),
  awaitMessages(random.int(...messageRanges.any[1])),
  stop(drawStop(random, tolerates), [random.pick(everyone)]),
  wait(1),
]

/** Writes go on, and reach a bare majority, while the changed server is out of reach. */
const blockHandOver: Disturbance = (random) => [
  cutOff(changed),
  request(),
  wait(0.5),
  readAll(first),
  wait(2),
  cut(first, second),
  rewriteAll(first),
  ...update(random, first, 4),
  wait(2),
]

/** Writes that were routed before the change arrive after it. */
const delayWrites: Disturbance = (random) => [
  slow,
  ...putMany(first, 8),
  wait(random.pick([0.01, 0.03, 0.06])),
  ...putMany(first, 8),
  { type: 'delay', from: first, to: everyone, by: 1, lasts: 0.1 },
  request(),
  awaitReplies(2),
]

/** A transfer, or its acknowledgement, is so late that it is repeated. Meanwhile the keys change. */
const delayTransfer =
  (from: readonly Role[], to: readonly Role[], lasts: number): Disturbance =>
  () => [
    ...fill(8),
    { type: 'delay', from, to, by: 4, lasts },
    request([...changed, ...all]),
    wait(2),
    rewriteAll(unchanged),
    wait(3),
  ]

export const handOverEpisodes = {
  // In the end, only copied data is left.
  'replace-all': {
    needs: [],
    needsMethod: 'removeServer',
    runs: 'each-size',
    draw: (random, tolerates, serverCount) => [
      ...fill(),
      ...repeat(random, serverCount, () => [
        ...changeUnderLoad(random, start),
        readAll(everyone),
        settle,
        ...changeUnderLoad(random, leave('oldest')),
      ]),
      readAll(everyone),
      ...restartAll(random, tolerates),
    ],
  },
  // The former owners of the keys may have kept their old values.
  'join-and-leave': {
    needs: [],
    needsMethod: 'removeServer',
    draw: () => [
      ...fill(2 * keyCount),
      ...grow(1),
      // Keys return to servers that may be about to delete their old copies.
      start,
      request(),
      leave('newest'),
      request(),
      complete,
      wait(3),
      readAll(all),
      rewriteAll(all),
      // The servers may forget their deletions.
      wait(connectionTimeouts + 1),
      leave('newest'),
      request(),
      complete,
      readAll(all),
    ],
  },
  'interrupted-change': {
    needs: [],
    needsMethod: 'addServer',
    runs: 4,
    draw: (random, tolerates) =>
      disturbChanges(random, tolerates, drawInterruptions(random), 2 * keyCount),
  },
  'restarts-in-change': {
    needs: ['crashes', 'majorityCrashes'],
    needsMethod: 'addServer',
    draw: (random, tolerates) =>
      disturbChanges(random, tolerates, [
        missStart(changed),
        restartMidway,
        restartMidway,
        missStart(second),
        missStart(changed),
        stopBriefly,
      ]),
  },
  'stuck-hand-over': {
    needs: ['partitions'],
    needsMethod: 'addServer',
    draw: (random, tolerates) => disturbChanges(random, tolerates, [blockHandOver, blockHandOver]),
  },
  // Each server has missed some writes, and then reaches only the changed one.
  'stale-donors': {
    needs: ['partitions'],
    needsMethod: 'addServer',
    draw: (random) =>
      repeat(random, 2, (index) => [
        ...all.flatMap((role): Step[] => [
          cutOff([role]),
          { type: 'fill', to: listOthers(role), count: 8, missedBy: role },
          wait(2),
          heal,
        ]),
        index % 2 === 0 ? start : leave('oldest'),
        cut(leader, followers),
        cut(first, second),
        request(),
        awaitChange(2),
        wait(1),
        complete,
        // The first read of a key may repair it, so it must do without the servers that had it.
        ...all.flatMap((role): Step[] => [
          heal,
          cut(listOthers(role), [...changed, role]),
          { type: 'read-all', to: [...changed, role], missedBy: role },
        ]),
      ]),
  },
  'repeated-transfer': {
    needs: ['delays'],
    needsMethod: 'addServer',
    draw: (random, tolerates) =>
      disturbChanges(random, tolerates, [
        delayTransfer(changed, second, 3),
        delayTransfer(unchanged, changed, 3),
        delayTransfer(leader, changed, 0.7),
        delayTransfer(changed, unchanged, 0.7),
      ]),
  },
  'late-writes': {
    needs: ['delays'],
    needsMethod: 'addServer',
    draw: (random, tolerates) => disturbChanges(random, tolerates, [delayWrites, delayWrites]),
  },
} satisfies Record<string, Episode>
