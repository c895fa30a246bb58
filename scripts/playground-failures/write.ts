// `npm run playground:failures -- [bug…]`: finds and shrinks a failure of each planted bug in the
// gallery's clusters, and writes them to scenarios/playground/failures. "Show me" plays them.

import { writeFileSync } from 'node:fs'
import * as hashRing from '../../scenarios/playground/live-hash-ring.ts'
import * as multiPaxos from '../../scenarios/playground/live-multi-paxos.ts'
import * as paxos from '../../scenarios/playground/live-paxos.ts'
import * as raft from '../../scenarios/playground/live-raft.ts'
import * as twoPhaseCommit from '../../scenarios/playground/live-two-phase-commit.ts'
import { PlayableScenario } from '../../src/failures/recording/playable-scenario.ts'
import { findFailure } from './search.ts'
import { unreachableBugs } from './special-bugs.ts'

const gallery = {
  raft,
  paxos,
  'multi-paxos': multiPaxos,
  'two-phase-commit': twoPhaseCommit,
  'hash-ring': hashRing,
}
const chosen = process.argv.slice(2)

for (const [name, { default: scenario, lecture }] of Object.entries(gallery)) {
  const playable = new PlayableScenario(scenario, lecture, { engine: '', scenario: name })
  const failures: Record<string, unknown> = {}
  for (const bug of Object.keys(lecture.bugs)) {
    if (bug in unreachableBugs) continue
    failures[bug] = playable.lecture!.failures![bug]
    if (chosen.length > 0 && !chosen.includes(bug)) continue
    const failure = findFailure(playable, bug)
    console.log(`${name} ${bug}: ${failure?.property ?? 'not found; see special-bugs.ts'}`)
    if (failure) failures[bug] = failure
    else process.exitCode = 1
  }
  writeFileSync(`scenarios/playground/failures/${name}.json`, JSON.stringify(failures))
}
