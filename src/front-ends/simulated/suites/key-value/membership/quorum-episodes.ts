// The episodes on the majorities that a change of membership alters. A wrong list of members shows
// only if two groups both count as a majority, so the scripts end with writes on both sides of a
// partition.

import type { Tolerance } from '../../../../../protocols/conformance/fault-profiles.ts'
import type { Random } from '../../../../../simulator/kernel/random.ts'
import { handOver, repeat, restart, stop, update } from '../rough-scripts.ts'
import {
  all,
  awaitReplies,
  cut,
  drawStop,
  type Episode,
  first,
  followers,
  heal,
  leader,
  poll,
  put,
  second,
  wait,
} from '../step-builders.ts'
import type { BeginStep, Role, Step } from '../steps.ts'
import {
  awaitChange,
  changeUnderLoad,
  complete,
  cutOff,
  divide,
  everyone,
  fill,
  findLeader,
  grow,
  leave,
  minority,
  overlap,
  putMany,
  readAll,
  request,
  rest,
  restartAll,
  settle,
  start,
  startOn,
  unchanged,
} from './change-scripts.ts'
import type { ChangeMethod } from './members.ts'

/** Both sides get a write, and then a read of the later one. */
function split(): Step[] {
  return [
    heal,
    cut(minority, rest),
    poll(rest, 'put'),
    poll(minority, 'put'),
    poll(rest, 'get'),
    poll(minority, 'get'),
  ]
}

/** A removal then makes the majority smaller, and the cluster may still shrink. */
const growToEvenSize = (serverCount: number): Step[] => grow(2 - (serverCount % 2))

/**
 * The leader is cut off with a removal, after which the minority would be a majority. Writes before it
 * give it a higher index than any change of the next leader.
 */
function strandRemoval(): Step[] {
  return [
    findLeader,
    divide('leader', 'second'),
    cutOff(leader),
    ...putMany(leader, 12),
    wait(0.05),
    leave('first'),
    request(leader),
    poll(followers, 'put'),
  ]
}

/** The second half is to follow the old leader, so it misses a write, and cannot lead. */
function deposeSecond(): Step[] {
  return [cutOff(second), poll(first, 'put'), wait(1), heal, wait(2)]
}

/** Enough writes that the earlier changes are known only from a snapshot. */
function compactLogs(random: Random, to: readonly Role[] = everyone): Step[] {
  // Many stores compact their logs on a timer.
  return [...update(random, to, 32), wait(1)]
}

/** The leader stays a member, and no later change repairs the list that it has stored. */
function restartAfter(needsMethod: ChangeMethod, ...changes: BeginStep[]): Episode {
  const steps = changes.flatMap((begin) => [begin, request(), complete])
  return {
    needs: ['crashes', 'majorityCrashes'],
    needsMethod,
    needsMemberLists: true,
    // A snapshot from the next leader may repair it too.
    runs: 3,
    draw: (random, tolerates) => [
      ...steps,
      ...compactLogs(random),
      ...restartAll(random, tolerates),
    ],
  }
}

/**
 * The second half misses an addition and the next change, so its majorities need not overlap with the
 * current ones. A server that has been removed still runs.
 */
function missTwoChanges(tolerates: Tolerance, next: BeginStep): Step[] {
  const early: BeginStep = { ...next, keepsFaults: true }
  return [
    findLeader,
    ...[start, tolerates.overlappingChanges === false ? early : overlap(early)].flatMap((begin) => [
      begin,
      cutOff(second),
      request([...leader, ...first]),
      awaitChange(2),
      wait(0.2),
    ]),
    divide('second', 'first'),
    ...split(),
  ]
}

export const quorumEpisodes = {
  // The oldest servers were a majority at the start, and are a minority after two additions.
  'grow-and-shrink': {
    needs: [],
    needsMethod: 'addServer',
    draw: (random, tolerates) => [
      ...fill(),
      ...repeat(random, 2, () => changeUnderLoad(random, start)),
      settle,
      findLeader,
      divide('leader'),
      ...split(),
      settle,
      divide(),
      // The changes are then known only from a snapshot.
      ...update(random, all, 16),
      wait(1),
      ...repeat(random, 2, () => [...restartAll(random, tolerates), ...split()]),
      settle,
      readAll(all),
      ...changeUnderLoad(random, leave('leader')),
      leave('newest'),
      request(),
    ],
  },
  'missed-changes': {
    needs: ['partitions'],
    needsMethod: 'addServer',
    runs: 2,
    draw: (random, tolerates) => [
      ...missTwoChanges(tolerates, leave('first')),
      // Its leader may be a server that it has never heard of.
      ...handOver('second'),
      settle,
      ...missTwoChanges(tolerates, random.pick([start, leave('leader')])),
      // It learns of the changes only from a snapshot.
      ...compactLogs(random, rest),
      heal,
      wait(2),
      ...split(),
    ],
  },
  // The original servers may fall back on the members with which they were started.
  'compacted-changes': {
    needs: ['crashes', 'majorityCrashes'],
    needsMethod: 'addServer',
    draw: (random, tolerates) => [
      ...[start, start].flatMap((begin) => [begin, request(), complete]),
      ...compactLogs(random),
      divide(),
      ...[minority, unchanged].flatMap((victims) => [
        cut(minority, rest),
        stop(drawStop(random, tolerates), victims),
        restart(victims),
        ...split(),
      ]),
      settle,
      ...[leave('oldest'), leave('oldest')].flatMap((begin) => [begin, request(), complete]),
      ...compactLogs(random),
      ...restartAll(random, tolerates),
    ],
  },
  'restart-after-addition': restartAfter('addServer', start),
  'restart-after-removal': restartAfter('removeServer', start, leave('newest')),
  // A leader that is cut off gets two changes in a row, with which it would have a majority.
  'overlapping-changes': {
    needs: ['partitions', 'overlappingChanges'],
    needsMethod: 'addServer',
    draw: () => [
      findLeader,
      divide('leader'),
      startOn('minority'),
      overlap(startOn('minority')),
      cut(minority, rest),
      request(leader),
      request(leader),
      awaitChange(2),
      ...split(),
    ],
  },
  // Two leaders get different changes, and a snapshot replaces the old leader's.
  'rival-changes': {
    needs: ['partitions', 'overlappingChanges'],
    needsMethod: 'removeServer',
    draw: (random, _tolerates, serverCount) => [
      ...growToEvenSize(serverCount),
      ...strandRemoval(),
      overlap(startOn('rest')),
      cut(leader, rest),
      request(followers),
      wait(0.5),
      ...update(random, followers, 24),
      ...deposeSecond(),
      ...split(),
    ],
  },
  // A few entries replace the old leader's change. It receives the next change only in the first turn.
  'revoked-change': {
    needs: ['partitions', 'overlappingChanges'],
    needsMethod: 'removeServer',
    draw: (_random, _tolerates, serverCount) => [
      ...growToEvenSize(serverCount),
      ...[true, false].flatMap((isReceived) => [
        ...strandRemoval(),
        // The old leader might otherwise pass the request on.
        wait(4),
        heal,
        wait(0.5),
        ...deposeSecond(),
        overlap(startOn('rest')),
        ...(isReceived ? [] : [cut(minority, rest)]),
        request(followers),
        wait(1),
        ...split(),
        settle,
      ]),
    ],
  },
  // A new leader gets a change before one of its voters has received any of its entries. That voter
  // then elects the old leader, which has another change (Ongaro, raft-dev, July 2015).
  'early-change': {
    needs: ['partitions', 'pauses', 'delays', 'overlappingChanges'],
    needsMethod: 'addServer',
    runs: 3,
    draw: (_random, _tolerates, serverCount) => [
      ...grow(serverCount % 2),
      findLeader,
      divide('leader', 'first'),
      startOn('minority'),
      overlap(startOn('rest')),
      cut(leader, followers),
      request(leader),
      // Only the second half campaigns, and its terms are the highest when the others resume.
      { type: 'pause', nodes: first },
      wait(3),
      { type: 'resume', nodes: first },
      { type: 'await-message', from: 'minority', to: 'second' },
      { type: 'delay', from: rest, to: minority, by: 1 },
      wait(0.05),
      cut(minority, rest),
      request(second),
      put(second),
      awaitReplies(),
      ...split(),
    ],
  },
  // The server that is joining is the only one to acknowledge a write, besides the leader.
  'joiner-in-quorum': {
    needs: ['partitions'],
    needsMethod: 'addServer',
    draw: () => [
      findLeader,
      divide('leader'),
      startOn('minority'),
      cut(minority, rest),
      request(leader),
      ...[0.01, 0.05, 0.2].flatMap((lasts) => [put(leader), wait(lasts)]),
      ...split(),
    ],
  },
  // The server that is leaving is the only one to acknowledge a write, besides the leader.
  'leaver-in-quorum': {
    needs: ['partitions'],
    needsMethod: 'removeServer',
    draw: (_random, _tolerates, serverCount) =>
      (['leader', 'second'] as const).flatMap((leaver) => [
        ...growToEvenSize(serverCount),
        findLeader,
        divide('leader', 'second'),
        leave(leaver),
        { type: 'drop', from: rest, to: leader },
        cut(leader, second),
        request(leader),
        wait(0.1),
        cut(leader, rest),
        ...putMany(leader, 2),
        wait(0.05),
        heal,
        cut(minority, rest),
        awaitReplies(),
        poll(rest, 'put'),
        readAll(rest),
      ]),
  },
} satisfies Record<string, Episode>
