import { expect, it } from 'vitest'
import * as hashRing from '../../../scenarios/playground/live-hash-ring.ts'
import * as multiPaxos from '../../../scenarios/playground/live-multi-paxos.ts'
import * as paxos from '../../../scenarios/playground/live-paxos.ts'
import * as raft from '../../../scenarios/playground/live-raft.ts'
import * as twoPhaseCommit from '../../../scenarios/playground/live-two-phase-commit.ts'
import { annotateRun } from '../../../src/failures/explain/annotator.ts'
import { getDeparture } from '../../../src/failures/explain/timeline/steps.ts'
import { narrateFailure } from '../../../src/failures/recording/bug-story.ts'
import type { BugFailure } from '../../../src/failures/recording/story.ts'
import { restrictToProperty } from '../../../src/failures/trials/trial-runner.ts'
import { findBase } from '../../../src/search/departures/base.ts'
import { sortBy } from '../../../src/simulator/data/collections.ts'
import { selectVariant } from '../../../src/simulator/simulation/scenario/swarm.ts'
import { cases } from '../../cases.ts'

/** Their faulty steps are in the middle of a run with many kinds of steps. */
const hardBugs = ['commits-older-term-by-count', 'match-index-from-last-request']
/** The comparison with the correct code marks no step of these runs. */
const unmarkedBugs = ['replicas-share-a-physical-node', 'ring-depends-on-join-order']

const stories = [raft, paxos, multiPaxos, twoPhaseCommit, hashRing]
  .flatMap(({ default: scenario, lecture }) =>
    Object.entries(lecture.failures as Record<string, BugFailure>).map(([bug, failure]) => ({
      name: lecture.name,
      bug,
      scenario,
      failure,
    })),
  )
  .filter(({ bug }) => !unmarkedBugs.includes(bug))
const hardFirst = sortBy(stories, ({ bug }) => Number(!hardBugs.includes(bug)))

it.each(hardFirst.slice(0, cases(stories.length, hardBugs.length)))(
  'the story of $bug in $name narrates a step that departs from the correct code',
  { tags: 'slow' },
  ({ scenario, failure }) => {
    const { plan, property } = failure
    const checked = restrictToProperty(selectVariant(scenario, plan), property)
    const departures = annotateRun(checked, plan, { findBase })
      .events.filter(getDeparture)
      .map(({ event }) => `${event.node} at ${event.at}`)
    let time = 0
    const narrated = narrateFailure(scenario, failure).steps.flatMap(({ nodes, script }) => {
      time += script[0] as number
      return nodes!.map((node) => `${node} at ${time}`)
    })
    expect(narrated.filter((step) => departures.includes(step))).not.toEqual([])
  },
)
