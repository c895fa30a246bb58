// Episodes are short scripts of requests and faults that aim at the server which acknowledged last.
// They write mostly fresh keys, so that no later write hides a loss.

import type { Tolerance } from '../../../../protocols/conformance/fault-profiles.ts'
import type { Random } from '../../../../simulator/kernel/random.ts'
import { roughEpisodes } from './rough-episodes.ts'
import type { Suite } from './settings.ts'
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
  slow,
  wait,
  write,
} from './step-builders.ts'
import type { Role, Step } from './steps.ts'

/** The old leader returns to all followers at once, or first to only some. */
function drawReturn(random: Random): Step[] {
  const hold: Step = { type: 'hold', from: leader, to: [random.pick(followers)], lasts: 0.5 }
  return random.chance(1, 2) ? [hold] : []
}

/** The episodes from which seeds draw. */
const seedEpisodes = {
  contention: {
    needs: [],
    draw: (random) => [
      slow,
      put(leader, 'shared'),
      awaitReplies(),
      get(all, 'shared'),
      cas(leader),
      cas(all),
      put([random.pick(all)], 'shared'),
      get(all, 'shared'),
      awaitReplies(),
      get(all, 'shared'),
      put(all, 'shared'),
      awaitReplies(),
      get(all, 'shared'),
    ],
  },
  'isolated-leader': {
    needs: ['partitions'],
    draw: (random, { delays }) => [
      {
        type: random.pick([
          'partition',
          'partition',
          'drop',
          delays === false ? 'drop' : 'hold',
        ] as const),
        from: leader,
        to: followers,
      },
      put(leader),
      put(leader),
      cas(leader),
      slow,
      get(leader, 'attempted'),
      poll(followers, 'get'),
      poll(followers, 'put'),
      get(all),
      put(leader),
      wait(0.1),
      heal,
      ...drawReturn(random),
      wait(0.5),
    ],
  },
  // A follower that has missed a write gets its chance to lead.
  'lagging-follower': {
    needs: ['partitions'],
    draw: (random, tolerates) => [
      cut(second, [...leader, ...first]),
      wait(random.pick([0.01, 1])),
      write('leader'),
      get(second),
      heal,
      // It campaigns alone, since the others still hear from the leader.
      ...(random.chance(4, 5) ? [cut(leader, second), poll(second, 'get')] : []),
      cut(leader, followers),
      tolerates.crashes && random.chance(1, 2)
        ? { type: drawStop(random, tolerates), nodes: first, lasts: random.pick([0, 0.5]) }
        : { type: 'drop', from: first, to: second, lasts: 0.5 },
      poll(followers, 'put'),
    ],
  },
  // Two followers campaign for the same term, and their only voter restarts in between.
  'rival-candidates': {
    needs: ['partitions', 'crashes', 'majorityCrashes', 'pauses'],
    draw: (random, tolerates) => [
      wait(0.3),
      cut(first, second),
      { type: 'kill', nodes: leader, lasts: 1.1 },
      wait(0.05),
      { type: 'pause', nodes: followers },
      wait(1.1),
      { type: 'resume', nodes: first },
      { type: 'await-message', from: 'leader', to: 'first' },
      { type: 'pause', nodes: first },
      wait(0.04),
      { type: drawStop(random, tolerates), nodes: leader, lasts: 0 },
      wait(0.02),
      { type: 'resume', nodes: second },
      wait(0.2),
      write('second'),
      { type: 'resume', nodes: first },
      wait(0.05),
      write('first'),
      get(followers),
    ],
  },
  // A follower that forwards a write may retry it after a later write.
  'late-reply': {
    needs: ['delays'],
    draw: () => [
      write('first', 'shared'),
      { type: 'delay', from: leader, to: first, by: 3, lasts: 0.15 },
      put(first, 'shared'),
      wait(0.15),
      get(leader, 'shared'),
      awaitReplies(0.2),
      write('leader', 'shared'),
      awaitReplies(3),
      get(leader, 'shared'),
    ],
  },
  restarts: {
    needs: ['crashes'],
    draw(random, tolerates) {
      const type = drawStop(random, tolerates)
      return [
        put(leader),
        wait(random.pick([0.001, 0.02])),
        { type, nodes: followers, lasts: 0 },
        { type, nodes: leader, lasts: random.pick([0, 2]) },
        poll(all, 'get'),
      ]
    },
  },
  'paused-leader': {
    needs: ['pauses'],
    draw: (random) => [
      { type: 'pause', nodes: leader },
      put(leader),
      poll(followers, 'put'),
      get(leader),
      put(leader),
      wait(0.05),
      ...drawReturn(random),
      { type: 'resume', nodes: leader },
      wait(0.5),
    ],
  },
  // One read sees a write that has not yet reached the other servers, and the next must too.
  'partial-write': {
    needs: ['delays'],
    draw: (random) => [
      wait(0.1),
      put(leader),
      // A write to a quorum usually begins with a round that asks for versions.
      random.chance(3, 4) ? { type: 'await-message', from: 'first', to: 'leader' } : wait(0),
      { type: 'delay', from: leader, to: followers, by: 1, lasts: 0.05 },
      wait(0.06),
      get(leader, 'attempted'),
      wait(0.2),
      { type: 'hold', from: leader, to: followers },
      get(followers, 'attempted'),
      wait(0.2),
    ],
  },
  // The last that the followers hear of the leader is older than what they have acknowledged.
  'overtaken-messages': {
    needs: ['delays', 'pauses'],
    draw: () => [
      { type: 'delay', from: leader, to: followers, by: 0.5, lasts: 0.2 },
      put(leader),
      wait(0.21),
      write('leader'),
      { type: 'pause', nodes: leader },
      poll(followers, 'put'),
    ],
  },
  // The replies to a heartbeat arrive after a write that no follower has received.
  'outdated-replies': {
    needs: ['delays'],
    draw: () => [
      wait(0.1),
      { type: 'await-message', from: 'leader', to: 'first' },
      { type: 'delay', from: followers, to: leader, by: 0.1, lasts: 0.1 },
      { type: 'await-message', from: 'first', to: 'leader' },
      { type: 'hold', from: leader, to: followers },
      put(leader),
      wait(0.2),
      poll(followers, 'put'),
    ],
  },
  // The next leader does not know that the last write is committed, and its follower lacks it.
  'new-leader': {
    needs: ['partitions'],
    draw: () => [
      cut(leader, second),
      write('leader'),
      cut(leader, first),
      slow,
      poll(first, 'get'),
    ],
  },
  // The old leader returns with many uncommitted writes, to one half of the followers at a time.
  'divergent-logs': {
    needs: ['partitions'],
    draw: () => [
      cut(leader, followers),
      ...Array.from({ length: 6 }, () => put(leader)),
      poll(followers, 'put'),
      heal,
      cut(second, [...leader, ...first]),
      poll([...leader, ...first], 'get'),
      heal,
      cut(first, [...leader, ...second]),
      poll([...leader, ...second], 'get'),
    ],
  },
  // Connections break, so TCP does not deliver the missed writes afterwards.
  'long-partition': {
    needs: ['partitions'],
    draw(random) {
      const [alone, ...others] = random.sample(all, all.length) as [Role, ...Role[]]
      return [
        wait(0.3),
        get(all),
        awaitReplies(),
        cut([alone], others),
        wait(0.01),
        write(random.pick(all), 'acknowledged'),
        put(all),
        wait(connectionTimeouts + 1),
        put(all),
        awaitReplies(0.5),
        get(all),
      ]
    },
  },
  mixed: {
    needs: [],
    draw: (random, tolerates) =>
      Array.from({ length: 4 }, (): Step[] => {
        const [role, ...rest] = random.sample(all, all.length) as [Role, ...Role[]]
        const others = rest.slice(random.int(0, 1))
        const lasts = random.pick([0.2, 1, 2])
        const stop = tolerates.crashes ? drawStop(random, tolerates) : 'pause'
        return [
          random.pick<Step>([
            { type: 'partition', from: [role], to: others, lasts },
            { type: 'drop', from: others, to: [role], lasts },
            { type: 'delay', from: [role], to: others, by: lasts / 2, lasts: 0.1 },
            { type: stop, nodes: [role], lasts },
          ]),
          put(all, random.pick(['shared', 'fresh'] as const)),
          wait(random.pick([0.05, 0.3, 1])),
          get(all),
        ]
      }).flat(),
  },
} satisfies Record<string, Episode>

export type EpisodeName = keyof typeof seedEpisodes | keyof typeof roughEpisodes

export const episodes: Readonly<Record<EpisodeName, Episode>> = {
  ...seedEpisodes,
  ...roughEpisodes,
}

export function isEpisode(name: string): name is EpisodeName {
  return Object.hasOwn(episodes, name)
}

export function isRoughEpisode(name: string): boolean {
  return Object.hasOwn(roughEpisodes, name)
}

export function changesMembers(name: string): boolean {
  return isEpisode(name) && episodes[name].needsMethod !== undefined
}

/** Lists the episodes that apply to a store: those of the seeds, and then those of rough runs. */
export function listEpisodes({
  adapter,
  consistency,
  tolerates,
}: Omit<Suite, 'timeout'>): EpisodeName[] {
  return (Object.keys(episodes) as EpisodeName[]).filter((name) => {
    const { needs, needsFiles, needsLinearizability, needsMemberLists, needsMethod } =
      episodes[name]
    if (needsMethod && adapter[needsMethod] === undefined) return false
    if (needsMemberLists && adapter.members === undefined) return false
    if (needsFiles && adapter.program === undefined) return false
    if (needsLinearizability && consistency !== 'linearizable') return false
    return needs.every((kind) => tolerates[kind] !== false)
  })
}

export function drawEpisodes(
  random: Random,
  names: readonly EpisodeName[],
  serverCount: number,
  tolerates: Tolerance,
): Step[] {
  return names.flatMap((name): Step[] => [
    { type: 'settle', rotation: random.int(0, serverCount) },
    ...episodes[name].draw(random, tolerates, serverCount),
  ])
}

/**
 * Draws the requests that accompany a fault profile. Their intervals vary, because a fixed one could
 * meet every heartbeat.
 * @param start In timeouts, like `end`.
 */
export function drawRequests(random: Random, start: number, end: number): Step[] {
  const steps: Step[] = []
  for (
    let percent = 100 * start;
    percent < 100 * end;
    percent += random.int(1, random.pick([10, 120]))
  ) {
    const [type, key] = random.pick([
      ['put', 'fresh'],
      ['put', 'fresh'],
      ['put', 'shared'],
      ['cas', 'shared'],
      ['get', 'acknowledged'],
      ['get', 'acknowledged'],
      ['get', 'shared'],
    ] as const)
    steps.push({ type, to: all, key, at: percent / 100 })
  }
  return steps
}
