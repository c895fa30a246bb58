import {
  chaos,
  cluster,
  keyValueWorkload,
  logClient,
  ms,
  scenario,
  seconds,
  simulate,
  withParameters,
} from 'lightcone'
import { multiPaxos, multiPaxosStateMachineSafety } from 'lightcone/paxos'
import { expect, it } from 'vitest'
import { createPlainScenario } from '../../../../bench/bugs/plain.ts'
import caspaxos from '../../../../bench/search-targets/published/caspaxos.ts'
import epaxos from '../../../../bench/search-targets/published/epaxos.ts'
import zyzzyva from '../../../../bench/search-targets/published/zyzzyva.ts'
import isr from '../../../../bench/search-targets/tuned/isr.js'
import members from '../../../../bench/search-targets/tuned/members.js'
import quorumLock from '../../../../bench/search-targets/tuned/quorum-lock.js'
import twoPhaseCommit from '../../../../bench/search-targets/tuned/two-phase-commit.js'
import { FaultModel } from '../../../../src/search/fault-model/fault-model.ts'
import { GuidedRun } from '../../../../src/search/guided/guided-run.ts'
import {
  drawFailovers,
  drawHiddenDecisions,
  drawInterruptedBroadcasts,
  drawMessagesAcrossCuts,
  drawRacingQuorums,
  drawRepeatedMessages,
  drawRestartsAtFailovers,
  drawRestartsDuringDelays,
} from '../../../../src/search/guided/strategy/focused-tactics.ts'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5']
const busyClient = logClient({
  servers,
  workload: keyValueWorkload({ keys: 1 }),
  operations: 120,
  thinkTime: [ms(5), ms(50)],
  timeout: ms(50),
})

const createMultiPaxos = (bug) =>
  scenario({
    title: 'Multi-Paxos under chaos',
    nodes: { ...cluster(5, multiPaxos({ bug })), ...cluster(3, busyClient, 'c') },
    faults: [chaos()],
    healAt: seconds(4),
    until: seconds(4.2),
    holds: [multiPaxosStateMachineSafety],
  })
const createPaxos = (name) => createPlainScenario({ protocol: 'paxos', name }, 3)
const createRaft = (name) => createPlainScenario({ protocol: 'raft', name }, 5)
const plantIn =
  (model) =>
  (bug = '') =>
    withParameters(model, { bug })
const hide = (type) => (drawer) => drawHiddenDecisions(drawer, { announcements: [type] })

it.for([
  ['leader-learns-from-a-late-catch-up', drawMessagesAcrossCuts, createMultiPaxos],
  ['reuses-ballots', drawInterruptedBroadcasts, createPaxos],
  ['reads-without-confirming', drawFailovers, createRaft],
  ['refusal-not-saved', drawRestartsDuringDelays, plantIn(twoPhaseCommit)],
  ['joins-after-wipe', drawRestartsAtFailovers, plantIn(isr)],
  ['campaigns-before-applying', drawRestartsAtFailovers, plantIn(members)],
  ['accept-keeps-promise', drawRacingQuorums, plantIn(caspaxos)],
  ['old-release-accepted', drawRepeatedMessages, plantIn(quorumLock)],
  ['one-ballot', hide('commit'), plantIn(epaxos)],
  ['certificate-wins', hide('decided'), plantIn(zyzzyva)],
])(
  '%s is found, by a plan that is harmless without it',
  { tags: 'slow' },
  ([bug, kind, create]) => {
    const faulty = create(bug)
    const faultModel = new FaultModel(faulty)
    for (let number = 1; number <= 2_000; number++) {
      const guided = new GuidedRun(faulty, faultModel, { seed: `game ${number}`, kind }, {}, true)
      const run = guided.execute()
      if (run.violations.length === 0) continue
      const plan = guided.toPlan(run)
      expect(simulate(faulty, { plan }).violations[0].property).toBe(run.violations[0].property)
      expect(simulate(create(), { plan }).violations).toEqual([])
      return
    }
    expect.unreachable('No guided run found the bug.')
  },
)
