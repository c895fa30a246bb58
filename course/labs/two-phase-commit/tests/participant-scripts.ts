/** Tests of the answer's participant among a scripted coordinator and scripted peers. */
import { ms, type NodeId, type ScriptWait, seconds } from 'lightcone'
import { createBank, nameAccounts, openingBalance, overdraft } from './bank.ts'
import { createScriptTest } from './script-test.ts'
import { ScriptedCoordinator, type Sites, type Transaction } from './scripted-coordinator.ts'
import { drawSites, limits, longWait } from './setup.ts'

interface Cast extends Sites {
  readonly script: ScriptedCoordinator
  /** Three accounts. */
  readonly x: string
  readonly y: string
  readonly z: string
}

function testParticipant(name: string, play: (cast: Cast) => ScriptWait<void>) {
  return createScriptTest(name, (answer, random, variant) => {
    const [subject, outsider, ...peers] = drawSites(random, 4) as [NodeId, NodeId, NodeId, NodeId]
    const sites = { subject, outsider, peers }
    const [x, y, z] = nameAccounts(variant, 3) as [string, string, string]
    const resource = createBank([x, y, z])
    return {
      node: answer.participant(Object.freeze({ resource })),
      name: subject,
      peers: [outsider, ...peers],
      others: ['coordinator'],
      script: (ctx) =>
        play({ script: new ScriptedCoordinator(ctx, sites, resource), ...sites, x, y, z }),
    }
  })
}

const decisions = ['commit', 'abort'] as const
/** Long enough for any reaction to a message, and for finished transactions to free their locks. */
const settleTime = limits.recovery

export const participantVotingScripts = [
  testParticipant(
    'a participant votes yes if it can do the work, and applies it only on commit (§7.4)',
    function* ({ script, x, y }) {
      for (const decision of decisions) {
        yield* script.finish(yield* script.prepare({ [x]: -7, [y]: 7 }), decision)
        yield* script.audit([x, y])
      }
      yield* script.finish(yield* script.prepare({ [x]: 1, [y]: overdraft }), 'abort')
      yield* script.serve(settleTime)
      yield* script.audit([x, y])
    },
  ),
  testParticipant(
    'a participant acts once on a duplicated prepare or decision',
    function* ({ script, x }) {
      for (const decision of decisions) {
        const transaction = script.create({ [x]: 5 })
        script.sendPrepare(transaction)
        script.sendPrepare(transaction)
        yield* script.expect(transaction, 'a yes vote', () => transaction.vote === 'yes')
        script.sendPrepare(transaction)
        yield* script.serve(ms(30))
        script.sendDecision(transaction, decision)
        yield* script.finish(transaction, decision)
        yield* script.audit([x])
        script.sendPrepare(transaction)
        yield* script.serve(ms(30))
        script.sendDecision(transaction, decision)
        yield* script.serve(settleTime)
        yield* script.audit([x])
      }
    },
  ),
  testParticipant(
    'a participant applies the work once, however late the copies arrive',
    function* ({ script, x }) {
      const transaction = yield* script.prepare({ [x]: 5 })
      yield* script.finish(transaction, 'commit')
      yield* script.runManyTransactions()
      yield* script.serve(longWait)
      script.sendPrepare(transaction)
      yield* script.serve(limits.response)
      script.sendDecision(transaction, 'commit')
      yield* script.serve(settleTime)
      yield* script.audit([x])
    },
  ),
]

export const participantRecoveryScripts = [
  testParticipant(
    'a participant keeps its yes vote through crashes, and stays uncertain (§7.4)',
    function* ({ script, x }) {
      for (const decision of decisions)
        for (const isPreparedAgain of [false, true]) {
          const transaction = yield* script.prepare({ [x]: 5 })
          yield* script.restart()
          yield* script.restart()
          if (isPreparedAgain) script.sendPrepare(transaction)
          yield* script.serve(settleTime)
          yield* script.finish(transaction, decision)
          yield* script.audit([x])
        }
    },
  ),
  testParticipant(
    'a participant repeats a yes vote only if a crash cannot undo it (§7.4)',
    function* ({ script, x }) {
      // The copy arrives while the first prepare is being written.
      const transaction = script.create({ [x]: 5 })
      script.sendPrepare(transaction)
      script.sendPrepare(transaction)
      yield* script.expect(transaction, 'a yes vote', () => transaction.vote === 'yes')
      yield* script.restart()
      yield* script.finish(transaction, 'commit')
      yield* script.audit([x])
    },
  ),
  testParticipant(
    'a restarted participant has applied each commit exactly once (§7.4)',
    function* ({ script, x, y }) {
      for (const decision of decisions)
        for (const crashAfter of [ms(2), ms(12), ms(22), settleTime]) {
          const transaction = yield* script.prepare({ [x]: -3, [y]: 3 })
          script.sendDecision(transaction, decision)
          yield* script.serve(crashAfter)
          yield* script.restart()
          script.sendPrepare(transaction)
          yield* script.serve(ms(30))
          yield* script.finish(transaction, decision)
          yield* script.serve(settleTime)
          yield* script.audit([x, y])
        }
    },
  ),
]

export const terminationScripts = [
  testParticipant(
    'an uncertain participant waits while nobody knows the decision (§7.4)',
    function* ({ script, peers, x }) {
      for (const decision of decisions) {
        const transaction = yield* script.prepare({ [x]: 5 })
        for (const pause of [ms(100), seconds(1), seconds(10), longWait]) {
          for (const peer of peers) script.sendQuery(peer, transaction)
          yield* script.serve(pause)
        }
        // A participant must never give up asking.
        transaction.known.set(peers[0], decision)
        yield* script.expectDecided(transaction, limits.recovery)
        yield* script.audit([x])
      }
    },
  ),
  testParticipant(
    'an uncertain participant learns the decision from any other (§7.4)',
    function* ({ script, peers, x }) {
      for (const restarts of [false, true])
        for (const decision of decisions)
          for (const peer of peers) {
            const transaction = yield* script.prepare({ [x]: 5 })
            if (restarts) yield* script.restart()
            transaction.known.set(peer, decision)
            yield* script.expectDecided(transaction, limits.recovery)
            yield* script.audit([x])
          }
    },
  ),
  testParticipant(
    'a participant tells others the decision, and never a wrong one (§7.4)',
    function* ({ script, peers, x }) {
      for (const decision of decisions) {
        const transaction = yield* script.prepare({ [x]: 5 })
        yield* script.finish(transaction, decision)
        yield* script.audit([x])
        yield* script.serve(longWait)
        yield* expectAnswer(script, peers[0], transaction)
        // A decision that was not yet synced may be lost, so silence is now allowed.
        yield* script.restart()
        script.sendQuery(peers[1], transaction)
        yield* script.serve(settleTime)
      }
      const uncertain = yield* script.prepare({ [x]: 5 })
      yield* script.restart()
      script.sendQuery(peers[0], uncertain)
      yield* script.serve(settleTime)
    },
  ),
  testParticipant(
    'a participant that has not voted yes answers abort, and then never votes yes (§7.4)',
    function* ({ script, peers, x, y }) {
      for (const restarts of [false, true])
        for (const hasVotedNo of [false, true]) {
          const account = restarts ? x : y
          const add = { [account]: hasVotedNo ? -2 * openingBalance : 1 }
          const transaction = hasVotedNo ? yield* script.prepare(add) : script.create(add)
          yield* expectAnswer(script, peers[0], transaction)
          if (restarts) yield* script.restart()
          // After this deposit, the work could be done.
          if (hasVotedNo) yield* script.finish(yield* script.prepare({ [account]: 500 }), 'commit')
          script.sendPrepare(transaction)
          yield* script.serve(limits.response)
        }
    },
  ),
  testParticipant(
    'a participant keeps to its answers after many other transactions (§7.4)',
    function* ({ script, peers, x, y }) {
      const committed = yield* script.prepare({ [x]: 5 })
      yield* script.finish(committed, 'commit')
      const refused = script.create({ [y]: 1 })
      yield* expectAnswer(script, peers[0], refused)
      yield* script.runManyTransactions()
      yield* expectAnswer(script, peers[1], committed)
      script.sendPrepare(refused)
      yield* script.serve(limits.response)
    },
  ),
]

function* expectAnswer(script: ScriptedCoordinator, peer: NodeId, transaction: Transaction) {
  transaction.informed.delete(peer)
  script.sendQuery(peer, transaction)
  const expectation = `an answer to the query of ${peer}`
  yield* script.expect(transaction, expectation, () => transaction.informed.has(peer))
}

/** Prefixes of ids that sort before and after the default, for designs that order transactions. */
const idPrefixes = ['a', 'z']

export const lockingScripts = [
  testParticipant(
    'a participant holds its locks from the vote to the decision, also through a crash (ch. 3)',
    function* ({ script, x, y, z }) {
      for (const restarts of [false, true])
        for (const decision of decisions)
          for (const prefix of idPrefixes) {
            const holder = yield* script.prepare({ [x]: 1, [y]: 1 })
            if (restarts) yield* script.restart()
            // Neither refusing nor aborting one rival may free the lock for the next.
            for (const add of [{ [x]: 2 }, { [z]: 2, [y]: 2 }, { [y]: 2, [z]: 2 }, { [x]: 2 }]) {
              const rival = script.create(add, prefix)
              script.sendPrepare(rival)
              yield* script.serve(limits.response)
              yield* script.finish(rival, 'abort')
              yield* script.serve(ms(50))
            }
            yield* script.finish(holder, decision)
            yield* script.serve(settleTime)
            yield* script.audit([x, y, z])
          }
    },
  ),
  testParticipant(
    'of several simultaneous prepares, one gets the lock, and the next sees its commit (ch. 3)',
    function* ({ script, x, y }) {
      // The account y can pay for only one of its rivals.
      for (const add of [{ [x]: 1 }, { [y]: 1 - openingBalance }]) {
        const rivals = ['m', ...idPrefixes, 'b'].map((prefix) => script.create(add, prefix))
        const findWinner = () => rivals.find(({ vote, told }) => vote === 'yes' && told === null)
        for (const rival of rivals) script.sendPrepare(rival)
        yield* script.expect(rivals[0]!, 'a yes vote on it or a rival', () => !!findWinner())
        for (let winner = findWinner(); winner !== undefined; winner = findWinner()) {
          yield* script.serve(ms(30))
          yield* script.finish(winner, 'commit')
          yield* script.serve(settleTime)
        }
        for (const rival of rivals) if (rival.told === null) yield* script.finish(rival, 'abort')
        yield* script.serve(settleTime)
        yield* script.audit([x, y])
      }
    },
  ),
  testParticipant(
    'a late copy of a decision frees no lock of another transaction',
    function* ({ script, x }) {
      for (const decision of decisions) {
        const earlier = yield* script.prepare({ [x]: 1 })
        yield* script.finish(earlier, decision)
        const holder = yield* script.prepare({ [x]: 2 })
        script.sendDecision(earlier, decision)
        yield* script.serve(ms(50))
        const rival = script.create({ [x]: 3 })
        script.sendPrepare(rival)
        yield* script.serve(ms(50))
        yield* script.finish(rival, 'abort')
        yield* script.finish(holder, 'commit')
        yield* script.serve(settleTime)
      }
    },
  ),
  testParticipant(
    'an uncertain transaction blocks only those that need its locks',
    function* ({ script, x, y, z }) {
      const blocked = yield* script.prepare({ [x]: 1 })
      for (const prefix of idPrefixes) script.sendPrepare(script.create({ [x]: 2 }, prefix))
      const second = yield* script.prepare({ [y]: 1 })
      yield* script.audit([z])
      yield* script.finish(second, 'commit')
      yield* script.audit([y, z])
      yield* script.finish(blocked, 'commit')
    },
  ),
]
