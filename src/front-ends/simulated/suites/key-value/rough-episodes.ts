// The episodes of rough runs, on storage, retries and deletion. Each repeats its script a few times.

import type { Random } from '../../../../simulator/kernel/random.ts'
import { fileEpisodes } from './file-episodes.ts'
import { handOverEpisodes } from './membership/hand-over-episodes.ts'
import { quorumEpisodes } from './membership/quorum-episodes.ts'
import {
  handOver,
  isolate,
  leaveBehind,
  readBack,
  repeat,
  restart,
  type Stop,
  stop,
  update,
} from './rough-scripts.ts'
import {
  all,
  awaitReplies,
  cas,
  connectionTimeouts,
  cut,
  drawStop,
  type Episode,
  first,
  followers,
  get,
  heal,
  leader,
  poll,
  put,
  second,
  wait,
  write,
} from './step-builders.ts'
import type { Role, Step } from './steps.ts'

const drop = (from: readonly Role[], to: readonly Role[]): Step => ({ type: 'drop', from, to })
const awaitMessage = (from: Role, to: Role): Step => ({ type: 'await-message', from, to })

/** Something happens to the transfer with which the second follower catches up. */
function drawDisturbance(random: Random, how: Stop): Step[] {
  const messages = Array.from({ length: random.int(1, 3) }, () => awaitMessage('leader', 'second'))
  const lasts = random.pick([0.5, 2])
  return random.pick<Step[]>([
    [],
    // What is sent now arrives after what is sent later.
    [{ type: 'delay', from: leader, to: second, by: lasts, lasts: 0.4 }, wait(0.4)],
    // The leader repeats what has already arrived.
    [...messages, { type: 'hold', from: second, to: leader, lasts }],
    [...messages, { type: 'partition', from: leader, to: second, lasts }],
    [...messages, { type: how, nodes: second, lasts: 0 }],
    // Another leader continues the transfer.
    [...messages, isolate('leader'), poll(followers, 'put'), heal],
  ])
}

/** A read and a write fail at a server that is cut off, and their keys are used again. */
function drawIsolatedRequest(): Step[] {
  return [
    // A store that does not retry may refuse the first write, or read, after another server's.
    write('leader', 'shared'),
    write('leader', 'shared'),
    wait(0.1),
    isolate('leader'),
    get(leader, 'shared'),
    put(leader),
    awaitReplies(connectionTimeouts + 1),
    heal,
    write('leader', 'shared'),
    cut(first, second),
    ...[first, first, first, leader].flatMap((to) => [get(to, 'shared'), awaitReplies(0.5)]),
  ]
}

/** A write fails after its first messages, and its key is used again. */
function drawAbortedRequest(random: Random, how: Stop, messageCount: number): Step[] {
  const exchange = [awaitMessage('leader', 'first'), awaitMessage('first', 'leader')]
  const user = random.pick(all)
  return [
    write('leader', 'shared'),
    { type: random.pick(['put', 'cas', 'delete'] as const), to: leader, key: 'shared' },
    ...[...exchange, ...exchange].slice(0, messageCount),
    ...random.pick([
      [isolate('leader')],
      [isolate('first')],
      [drop(followers, leader)],
      [isolate('leader'), stop(how, leader)],
    ]),
    wait(random.pick([2, connectionTimeouts + 1])),
    heal,
    restart(leader),
    wait(0.5),
    get([user], 'shared'),
    awaitReplies(),
    cas([user]),
    awaitReplies(),
    get(all, 'shared'),
    awaitReplies(),
  ]
}

/** A short search gets to only the first of these. */
export const roughEpisodes = {
  overwrites: {
    needs: [],
    runs: 3,
    draw(random, tolerates) {
      const how = drawStop(random, tolerates)
      // The last, short series is appended to what the servers have just recovered.
      const counts = [random.int(8, 24), random.int(40, 100), random.int(1, 4)]
      return repeat(random, counts.length, (index) => [
        ...update(random, all, counts[index]!),
        wait(random.pick([0.001, 1])),
        ...(tolerates.crashes
          ? [stop(how, all), restart(all), poll(all, 'get'), readBack(random.shuffle(all))]
          : handOver('second')),
      ])
    },
  },
  'catch-up': {
    needs: [],
    runs: 3,
    draw(random, tolerates) {
      const how = drawStop(random, tolerates)
      return repeat(random, 3, () => {
        const isCutOff = !tolerates.crashes || random.chance(1, 3)
        return [
          ...update(random, leader, 4),
          // A cache may outlive the data that it has copied.
          readBack(second),
          ...leaveBehind(random, isCutOff ? 'partition' : how, random.pick([8, 16, 40])),
          // Connections break, and the others may forget their deletions.
          wait(random.pick([0, connectionTimeouts + 1])),
          heal,
          restart(second),
          get(second),
          ...drawDisturbance(random, how),
          ...update(random, all, random.int(1, 6)),
          wait(2),
          ...(random.chance(1, 2) ? [stop(how, second)] : []),
          ...handOver('second'),
        ]
      })
    },
  },
  'failed-request': {
    needs: ['partitions'],
    needsLinearizability: true,
    runs: 3,
    draw(random, tolerates) {
      const how = drawStop(random, tolerates)
      // After two messages, a follower has taken part in the first phase without the leader knowing.
      const messageCounts = [2, random.pick([1, 3, 4])]
      return repeat(random, 6, (index) =>
        index % 3 === 1
          ? drawAbortedRequest(random, how, messageCounts.shift()!)
          : drawIsolatedRequest(),
      )
    },
  },
  // A follower forwards a write, and retries it with a server that has never seen the first attempt.
  'lost-reply': {
    needs: ['partitions'],
    runs: 2,
    draw(random, tolerates) {
      const how = drawStop(random, tolerates)
      return repeat(random, 6, (index) => [
        write('first', 'shared'),
        wait(0.1),
        drop(leader, first),
        { type: index % 2 === 0 ? 'cas' : 'put', to: first, key: 'shared' },
        ...(index % 3 === 2
          ? [awaitMessage('first', 'leader'), wait(0.02)]
          : [wait(0.1), get(leader, 'shared'), wait(0.05), write('leader', 'shared')]),
        // The first attempt is then known only from a snapshot.
        ...(index >= 3 && tolerates.crashes
          ? [
              ...update(random, leader, random.pick([8, 16])),
              wait(random.pick([0.01, 0.4])),
              stop(how, [...leader, ...second]),
              restart(all),
              heal,
            ]
          : [isolate('leader')]),
        poll(all, 'put'),
        awaitReplies(4),
        get(all, 'shared'),
        wait(0.1),
      ])
    },
  },
  // The old leader has uncommitted writes, which a few new entries or a snapshot must replace.
  'deposed-leader': {
    needs: ['partitions'],
    runs: 2,
    draw(random, tolerates) {
      const how = drawStop(random, tolerates)
      return repeat(random, 3, (index) => [
        ...update(random, leader, 4),
        isolate('leader'),
        { type: 'delete', to: leader, key: 'acknowledged' },
        ...Array.from({ length: random.pick([1, 4, 12]) }, () => put(leader)),
        poll(followers, 'put'),
        ...update(random, followers, index === 0 ? 1 : random.pick([2, 8, 24])),
        wait(random.pick([0.01, 1])),
        heal,
        wait(random.pick([1, 2])),
        ...(random.chance(2, 3) ? [stop(how, leader)] : []),
        ...handOver('leader'),
      ])
    },
  },
  // Only a run without faults shows that a request hangs.
  'no-faults': {
    needs: [],
    draw: (random) => [
      ...update(random, all, 24),
      // No later write hides whether these have taken effect.
      ...[1, 2, 8].flatMap((length) => [...Array.from({ length }, () => put(all)), awaitReplies()]),
      ...all.flatMap((role) =>
        (['put', 'cas', 'delete'] as const).flatMap((type): Step[] => [
          write(role),
          { type, to: [role], key: 'attempted' },
          awaitReplies(0.1),
        ]),
      ),
    ],
  },
  ...fileEpisodes,
  ...handOverEpisodes,
  ...quorumEpisodes,
} satisfies Record<string, Episode>
