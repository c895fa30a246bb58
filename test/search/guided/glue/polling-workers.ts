import {
  cluster,
  crashes,
  defineNode,
  defineProgram,
  logSession,
  ms,
  type Scenario,
  scenario,
  seconds,
} from 'lightcone'
import { raft } from 'lightcone/raft'

const machine = {
  name: 'jobs',
  initial: () => ({ count: 0 }),
  apply: (state) => ++state.count,
  read: ({ count }) => count,
}

const monitor = defineNode('monitor', { initial: () => ({}), on: { alive() {} } })

/** A worker polls a Raft group for jobs, and sends about half as many messages as that does. */
export function createJobQueue({ replicas = 3, client = false, crashing = undefined }): Scenario {
  const group = cluster(replicas, raft({ machine }))
  const worker = defineProgram('worker', {
    client,
    initial: () => ({}),
    *run(_state, ctx) {
      const jobs = logSession(ctx, { servers: Object.keys(group), machine })
      for (let polls = 1; ; polls++) {
        yield* ctx.sleep(ms(5))
        yield* jobs.query({ type: 'poll' })
        ctx.send('monitor', { type: 'alive' })
        if (polls % 10 === 0) yield* jobs.command({ type: 'finish' })
      }
    },
  })
  return scenario({
    title: 'A worker polls for jobs',
    nodes: { ...group, worker: worker(), monitor: monitor() },
    faults: [
      crashes({ every: ms(200), downFor: [ms(1), ms(50)], ...(crashing && { nodes: crashing }) }),
    ],
    until: seconds(1),
    holds: [],
  })
}
