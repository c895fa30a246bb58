import { describe, expect, it } from 'vitest'
import { cluster, crashes, defineNode, defineVariant, ms, scenario } from '../../../src/engine.ts'
import { listSeeds, runCampaign } from '../../../src/search/campaign/campaign.ts'
import { describeDepartureCount } from '../../../src/search/departures/departure-count.ts'
import { createProbe, RunLog, runInTasks } from '../probe-scenario.ts'

const seeds = 66
const failAt = (failing: string) =>
  createProbe({ behave: (label) => (label === failing ? ['bug'] : []) })

describe.each([
  [
    'a test',
    (scenario, endsAtFailure: boolean) =>
      runCampaign(scenario, { seeds: listSeeds(1, seeds), firstGuidedRun: 1, endsAtFailure }),
  ],
  [
    'lightcone run',
    (scenario, endsAtFailure: boolean) => runInTasks(scenario, seeds, { endsAtFailure }),
  ],
])('in %s', (_name, run) => {
  it('turns change the order of a pass, and not its runs', { tags: 'slow' }, async () => {
    const [withTurns, without] = [createProbe(), createProbe()]
    const { batch } = await run(withTurns.scenario, true)
    expect(batch).toEqual((await run(without.scenario, false)).batch)
    expect(withTurns.log.labels).toEqual(without.log.labels)
    const round = ['seed', 'guided', 'rough']
    expect(without.log.order).toEqual(['systematic', 'race', ...round])
    expect(withTurns.log.order).toEqual(['systematic', 'race', ...round, ...round, ...round])
  })

  it.each(['game 4', 'rough run 2'])(
    'a failure of %s waits for only 32 seeds',
    { tags: 'slow' },
    async (label) => {
      const { scenario } = failAt(label)
      expect((await run(scenario, true)).batch).toMatchObject({ seeds: 32, failed: 1 })
      expect((await run(scenario, false)).batch).toMatchObject({ seeds, failed: 1 })
    },
  )

  it('contested runs take turns too, which do not change the runs of a pass', {
    tags: 'slow',
  }, async () => {
    const [withTurns, without] = [1, 2].map(() => createProbe({ isContested: true }))
    await run(withTurns.scenario, true)
    await run(without.scenario, false)
    expect(withTurns.log.labels).toEqual(without.log.labels)
    expect(withTurns.log.order.join()).toMatch(/contested,seed,.*contested$/)
  })

  it('a failure of the first 32 seeds waits for no guided or rough run', async () => {
    const { scenario, log } = failAt('31')
    expect((await run(scenario, true)).batch).toMatchObject({ seeds: 32, failed: 1 })
    expect(log.order).toEqual(['systematic', 'race', 'seed'])
  })

  it('real code gets guided runs between its seeds even if all seeds are to run', {
    tags: 'slow',
  }, async () => {
    const { scenario, log } = createProbe({ isReal: true })
    await run(scenario, false)
    expect(log.order.join()).toMatch(/^systematic,race,(seed,guided,)+seed,jitter,guided,rough$/)
  })
})

describe('lightcone run', () => {
  it('has the same failing turn however its tasks are divided, and counts the seeds left', async () => {
    const run = (taskSize: number) =>
      runInTasks(failAt('game 11').scenario, seeds, { endsAtFailure: true, taskSize })
    const [small, large] = [await run(1), await run(100)]
    expect(small.batch).toEqual(large.batch)
    expect(small).toMatchObject({ skippedSeeds: seeds - 32, batch: { guidedRuns: 16 } })
  })

  describe('treats the blocks between its turns as one range', () => {
    const replica = defineNode('replica', {
      initial: () => ({ data: [] as number[] }),
      on: {
        sync: (state, { data }) => {
          Object.assign(state, { data })
        },
      },
      timeout: {
        change: ({ data }) => {
          data.push(1)
        },
      },
    })
    const run = (boot, last: number) => {
      const nodes = { ...cluster(2, defineVariant(replica, { boot })()), spare: replica() }
      const faults = [crashes({ nodes: ['spare'], every: ms(10), downFor: [ms(1), ms(2)] })]
      const subject = scenario({ title: 'Sync', nodes, faults, until: ms(100), seeds: 1_000 })
      return runInTasks(subject, last, { endsAtFailure: true })
    }

    it('when it counts departures', { tags: 'slow' }, async () => {
      const { batch } = await run(() => {}, 120)
      expect(describeDepartureCount(batch.departures).message).toContain('of 100 ')
    })

    it('when a late seed shows a shared object', async () => {
      const { runError } = await run(({ data }, ctx) => {
        if (ctx.self !== 'n1') return
        const seed = new RunLog().add()
        // Of these two, only seed 64 is in the sample of checked runs.
        ctx.send('n2', { type: 'sync', data: seed === '9' || seed === '64' ? data : [] })
        if (seed === '9') ctx.after(ms(80), 'change')
      }, seeds)
      expect(runError).toMatchObject({ seed: 9 })
    })
  })

  it('counts the searches in its progress', async () => {
    let advanced = 0
    const afterKind = {}
    await runInTasks(createProbe().scenario, seeds, {
      progress(increment, _file, { advance }) {
        advanced += advance
        for (const counter of ['seeds', 'guidedRuns', 'roughRuns'])
          if (increment[counter] > 0) afterKind[counter] = advanced / seeds
      },
    })
    expect(afterKind).toEqual({
      seeds: expect.closeTo(0.35, 1),
      guidedRuns: expect.closeTo(0.82, 1),
      roughRuns: expect.closeTo(1, 1),
    })
    expect(advanced).toBeCloseTo(seeds)
  })
})
