// Part D: sessions and reads (§8).
import { type LogResponse, ms, type ScriptWait, seconds } from 'lightcone'
import { replyDeadline } from './contract.ts'
import { createCommand, createRead, firstSession } from './entries.ts'
import { createAppend, establish, repeatReplies, settle } from './leader-scripts.ts'
import { scriptTest } from './script-test.ts'
import type { ScriptedCluster } from './scripted-cluster.ts'
import { ScriptedLeader } from './scripted-leader.ts'

type Append = ReturnType<typeof createAppend>

/** Exceeds the table sizes at which a wrong answer might expire sessions. */
const laterSessions = 1_100

/** Requires `response` to be the list that `appends` produce. */
function checkList(
  cluster: ScriptedCluster,
  response: LogResponse,
  appends: readonly Append[],
): void {
  const expected = JSON.stringify(
    appends.map(({ command }) => (command as { value: unknown }).value),
  )
  const output = JSON.stringify(response.type === 'result' ? response.output : undefined)
  cluster.ctx.check(
    output === expected,
    `${cluster.server} answered a read with ${output}, but the committed commands, each applied once, give ${expected} (§8)`,
  )
}

/** Reads the list from the server, which must be the leader or about to be. */
export function* expectList(
  cluster: ScriptedCluster,
  appends: readonly Append[],
): ScriptWait<void> {
  checkList(cluster, yield* cluster.call(createRead('list')), appends)
}

export const serviceScripts = [
  scriptTest('a command that is logged twice takes effect once (§8)', {}, function* (cluster) {
    const [first, second] = [
      createAppend(cluster, firstSession, 1),
      createAppend(cluster, firstSession, 2),
    ]
    const other = createAppend(cluster, 's2', 1)
    const old = new ScriptedLeader(cluster, cluster.peer(0)).extend(1).add({ type: 'register' })
    yield* old.add(first, first, other, second, first, other, second).replicate()
    yield* establish(cluster, old.log)
    yield* expectList(cluster, [first, other, second])
  }),

  scriptTest('a retry gets the first result and has no effect (§8)', {}, function* (cluster) {
    const session = yield* establish(cluster)
    const append = createAppend(cluster, session, 1)
    cluster.submit(append)
    yield* cluster.call(append)
    yield* cluster.call(append)
    const read = createCommand(2, { f: 'read', key: 'list' }, session)
    checkList(cluster, yield* cluster.call(read), [append])
    const later = createAppend(cluster, yield* settle(cluster), 1)
    yield* cluster.call(later)
    checkList(cluster, yield* cluster.call(read), [append])
    yield* expectList(cluster, [append, later])
  }),

  scriptTest('sessions survive a restart and a change of leader (§8)', {}, function* (cluster) {
    const append = createAppend(cluster, firstSession, 1)
    const old = new ScriptedLeader(cluster, cluster.peer(0)).extend(1).add(append)
    yield* old.replicate()
    yield* old.expectApplied()
    yield* cluster.restart()
    for (const peer of cluster.peers) peer.follow(old.log)
    yield* cluster.elect()
    yield* cluster.call(append)
    yield* expectList(cluster, [append])
  }),

  scriptTest('a session outlasts many others (§8)', { seeds: 1 }, function* (cluster) {
    const append = createAppend(cluster, firstSession, 1)
    const old = new ScriptedLeader(cluster, cluster.peer(0)).extend(1).add(append)
    for (let count = 0; count < laterSessions; count++) {
      old.add({ type: 'register' })
      old.add(createCommand(1, { f: 'read', key: 'list' }, `s${old.log.length}`))
    }
    yield* old.add(append).replicate()
    yield* establish(cluster, old.log)
    yield* cluster.call(append)
    yield* expectList(cluster, [append])
  }),

  scriptTest('a replaced entry is not reported as a success (§8)', {}, function* (cluster) {
    const session = yield* establish(cluster)
    const otherSession = yield* settle(cluster)
    for (const peer of cluster.peers) peer.disconnect()
    const because = 'another leader has replaced its entry (§8)'
    cluster.forbidSuccess(cluster.submit(createAppend(cluster, session, 1)), because)
    yield* cluster.watch(ms(30))
    const stored = cluster.committed.length
    const leader = new ScriptedLeader(cluster, cluster.peer(0), cluster.committed)
    // Another client's command, with the same sequence number, takes that index.
    yield* leader
      .add(createAppend(cluster, otherSession, 1), { type: 'register' })
      .replicate(stored)
    yield* leader.expectApplied()
  }),

  ...[3, 4].map((size) =>
    scriptTest(
      `a leader of ${size} servers confirms its leadership before it answers a read (§8)`,
      { sizes: [size], seeds: 2 },
      function* (cluster) {
        const append = createAppend(cluster, yield* establish(cluster), 1)
        yield* cluster.call(append)
        yield* expectList(cluster, [append])
        // A minority still answers. The others may have elected another leader by now.
        const cutOff = cluster.peers.slice(cluster.peers.length > 2 ? 1 : 0)
        for (const peer of cutOff) peer.disconnect()
        yield* cluster.watch(ms(5))
        const because =
          'no majority has answered a message that it sent after the query arrived (§8)'
        cluster.forbidSuccess(cluster.submit(createRead('list')), because)
        yield* cluster.watch(ms(20))
        for (const peer of cutOff) repeatReplies(cluster, peer)
        yield* cluster.watch(seconds(1))
      },
    ),
  ),

  scriptTest('a follower does not answer reads from its own state (§8)', {}, function* (cluster) {
    const leader = new ScriptedLeader(cluster, cluster.peer(0)).extend(3)
    yield* leader.replicate()
    yield* leader.expectApplied()
    cluster.forbidSuccess(cluster.submit(createRead('filler')), 'its state may be out of date (§8)')
    yield* cluster.watch(replyDeadline)
  }),

  scriptTest(
    'a new leader reads only once it knows what is committed (§8)',
    {},
    function* (cluster) {
      const append = createAppend(cluster, firstSession, 1)
      const old = new ScriptedLeader(cluster, cluster.peer(0)).extend(1).add(append)
      yield* old.replicate()
      // The old leader has answered its client, but told no follower of the commit.
      old.commit()
      for (const peer of cluster.peers.slice(1)) {
        peer.follow(old.log)
        peer.stall()
      }
      yield* cluster.elect()
      const early = yield* cluster.receive(['result'], ms(300), cluster.submit(createRead('list')))
      if (early !== null) checkList(cluster, early.message, [append])
      for (const peer of cluster.peers.slice(1)) peer.follow()
      yield* expectList(cluster, [append])
    },
  ),
]
