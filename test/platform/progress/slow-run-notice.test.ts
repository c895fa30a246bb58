import { at, constant, crash, ms, Simulation, scenario, seconds, simulate } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { describe, expect, it, onTestFinished } from 'vitest'
import raftSwarm from '../../../scenarios/raft/swarm-test.ts'
import { activeSample } from '../../../src/platform/progress/event-sample.ts'
import { noticeSettings } from '../../../src/platform/progress/slow-run-notice.ts'
import { createCounter } from '../../real-code/external/counting.ts'
import { catchFailure } from '../../real-code/inline/run-once.ts'
import { inlineProgram } from '../../real-code/programs/inline-programs.ts'
import { advanceBy, collectNotices, createTitle } from './notices.ts'

const network = { latency: constant(ms(1)) }

/** Two nodes answer each other, with one event per millisecond. */
function echo(message: unknown, options = {}, end = () => {}) {
  const all = { title: createTitle(), seed: 1, corpus: false, network, ...options }
  return simulated(all, async (sim) => {
    sim.node('a', (node) => node.onMessage(() => node.send('b', message)))
    sim.node('b', (node) => {
      node.onMessage(() => node.send('a', message))
      node.send('a', message)
    })
    await sim.sleep(ms(500))
    end()
  })
}

const createPoller = (code = '', options = {}) =>
  scenario({
    title: createTitle(),
    nodes: { n1: inlineProgram(code || 'setInterval(() => {}, 1)', options) },
    network,
    until: seconds(3),
  })

const listSeconds = (notices: string[]) =>
  notices.map((it) => Number(/(\d+) s of real/.exec(it)![1]))

describe('the notice of a slow run', () => {
  it.each([
    ['gets replies', false, (_sim, call) => call()],
    ['completes its operations', false, (sim, call) => sim.record({ f: 'read' }, call)],
    [
      'gets replies, but completes no operation',
      true,
      (sim, call) =>
        sim
          .record({ f: 'read' }, () => call().then(() => Promise.reject(new Error('busy'))))
          .catch(() => {}),
    ],
  ])('if the body %s, suggests a livelock: %s', async (_name, isSuggested, request) => {
    const options = { title: createTitle(), seed: 1, corpus: false, network, diagnostics: 'off' }
    const { notices } = await collectNotices(() =>
      simulated(options, async (sim) => {
        sim.node('a', (node) => node.onMessage(() => 1))
        for (let count = 0; count < 250; count++)
          await request(sim, () => sim.call('a', { type: 'read' }))
      }),
    )
    expect(notices[0]).toContain('The run continues')
    expect(notices[0]!.includes('livelock')).toBe(isSuggested)
  })

  it('has the run, its times, its exchange and the lines', async () => {
    const { notices } = await collectNotices(() => echo({ type: 'sync' }))
    expect(notices).toHaveLength(1)
    expect(notices[0]!.split('\n')).toEqual([
      expect.stringMatching(
        /^lightcone: in 'test \d+', seed 1 is at \d+ ms of virtual time, after \d+ events and 6 s of real time\.$/,
      ),
      '  Its latest 100 events span 100 ms of virtual time. The most frequent are:',
      expect.stringMatching(
        /^ {4}100 × sync \(a → b, b → a\), sent at slow-run-notice\.test\.ts:\d+ and slow-run-notice\.test\.ts:\d+$/,
      ),
      expect.stringContaining('livelock'),
      '',
    ])
  })

  it.each([
    [{ kind: 'offer', size: 1n }, 'message offer'],
    ['PING 17', 'message PING'],
    [[1, 2], 'message'],
    [null, 'message'],
    [new Uint8Array(3), 'message'],
    [{ type: 'a\x1b[2Jb' }, 'a\\u001b[2Jb'],
  ])('names a message without its values (%#)', { tags: 'slow' }, async (message, name) => {
    const { notices } = await collectNotices(() => echo(message))
    expect(notices[0]).toContain(`× ${name} (a → b`)
  })

  it('names the calls of a fake', { tags: 'slow' }, async () => {
    const { notices } = await collectNotices(() =>
      simulated({ title: createTitle(), seed: 1, corpus: false, network }, async (sim) => {
        const queue = sim.fake('queue', { take: async () => null })
        while (performance.now() < 2_000) await queue.take()
      }),
    )
    expect(notices[0]).toMatch(/× take \(test → queue\), sent at slow-run-notice\.test\.ts:\d+\n/)
  })

  it('names the events of an external node', { tags: ['slow', 'posix'] }, async () => {
    const counter = createCounter()({ atBoot: { timers: { fixed: 5 } } })
    const crashes = Array.from({ length: 60 }, (_, index) => ({
      at: ms(10 * index + 1),
      fault: { type: 'crash', node: 'n1', lasts: ms(1) },
    }))
    const world = scenario({
      title: createTitle(),
      nodes: { n1: counter },
      faults: crashes,
      until: seconds(1),
    })
    const { notices } = await collectNotices(() => simulate(world, { seed: 1 }), advanceBy(200))
    expect(notices[0]).toContain('× fixed (within n1)')
  })

  it('names the faults of a run that has few', async () => {
    const faults = [at(ms(1), crash('n1', { lasts: ms(1) }))]
    const { notices } = await collectNotices(() =>
      simulate({ ...createPoller(), faults }, { seed: 1 }),
    )
    expect(notices[0]).toMatch(/\n {2}Its planned faults: at 1 ms crash n1/)
  })

  it('leaves out the lines of a node whose timers never fire', async () => {
    const { notices } = await collectNotices(() =>
      simulated({ title: createTitle(), seed: 1, corpus: false, network }, async (sim) => {
        sim.node('server', (node) => node.onMessage(() => clearTimeout(setTimeout(() => {}, 9))))
        sim.node('client', (node) => {
          const poll = () => {
            node.send('server', { type: 'poll' })
            setTimeout(poll, 1)
          }
          poll()
        })
        await sim.sleep(ms(300))
      }),
    )
    expect(notices[0]).toMatch(/× setTimeout \(within client\), started at [\w.-]+:\d+\n/)
  })

  it('hides a credential of the environment in a name', async () => {
    const code = `const ask = () => http.get('http://localhost/' + process.env.BOT_TOKEN)
      http.createServer(ask).listen(80, ask)`
    const world = { ...createPoller(code, { env: { BOT_TOKEN: 'opensesame' } }), until: ms(3) }
    const { notices } = await collectNotices(() => simulate(world, { seed: 1 }), advanceBy(100))
    expect(notices[0]).toMatch(/× GET \/<secret \w+> \(within n1\)/)
  })

  it('comes whenever the run has lasted twice as long, and at most five minutes apart', async () => {
    const world = createPoller()
    const { notices } = await collectNotices(() => simulate(world, { seed: 1 }), advanceBy(500))
    expect(listSeconds(notices)).toEqual([6, 13, 27, 55, 111, 223, 447, 748, 1049, 1350])
  })

  it('comes in a run of a few slow events', async () => {
    const world = { ...createPoller(), until: ms(7) }
    const { notices } = await collectNotices(() => simulate(world, { seed: 1 }), advanceBy(2_000))
    expect(listSeconds(notices)).toEqual([8])
  })

  it.each([
    ['draws random numbers', (_, sites) => `${Math.random()}\n${sites.join('\n')}`],
    ['throws', () => expect.fail('in the formatter')],
    ['returns no text', (_, sites) => sites],
  ])('keeps the hash if a node installs a formatter of stacks that %s', async (_, formatter) => {
    const { prepareStackTrace } = Error
    onTestFinished(() => {
      Error.prepareStackTrace = prepareStackTrace
    })
    const run = () =>
      simulated({ title: createTitle(), seed: 1, corpus: false }, async (sim) => {
        Error.prepareStackTrace = formatter
        for (let count = 0; count < 400; count++) await sim.sleep(Math.ceil(ms(9) * Math.random()))
        Error.prepareStackTrace = prepareStackTrace
      })
    const [sampled, plain] = [await collectNotices(run), await collectNotices(run, () => 0)]
    expect(sampled.notices).toHaveLength(1)
    expect(sampled.result[0].hash).toBe(plain.result[0].hash)
  })

  it('takes a limited number of stack traces in one event', async () => {
    const code = `setInterval(() => { for (let count = 0; count < 2000; count++) Promise.resolve().then() }, 1)`
    const world = { ...createPoller(code), until: ms(7) }
    const { captureStackTrace } = Error
    let count = 0
    Error.captureStackTrace = (...args) => {
      count++
      captureStackTrace(...args)
    }
    onTestFinished(() => {
      Error.captureStackTrace = captureStackTrace
    })
    await collectNotices(() => simulate(world, { seed: 1 }), advanceBy(2_000))
    expect(count).toBeGreaterThanOrEqual(500)
    expect(count).toBeLessThan(600)
  })

  it('is not repeated for further runs that are as slow', async () => {
    const world = createPoller()
    const { notices } = await collectNotices(
      () => [1, 2, 3].map((seed) => simulate(world, { seed })),
      advanceBy(40),
    )
    expect(notices).toHaveLength(1)
  })

  it('says so if the run only prepares a report', { tags: 'slow' }, async () => {
    let failures = 0
    const fail = () => {
      failures++
      expect.fail('at the end')
    }
    // The clock is stopped during the failing run and its repetition.
    const { notices } = await collectNotices(
      () => catchFailure(echo({ type: 'sync' }, { budget: 0 }, fail)),
      (reads) => (failures < 2 ? 0 : 250 * reads),
    )
    expect(notices).not.toEqual([])
    for (const notice of notices)
      expect(notice).toMatch(/^[^\n]*', a run that only prepares the report is at [^\n]*\n$/)
  })

  it('ends its sample whenever the simulation returns, and continues it in the next step', async () => {
    const simulation = new Simulation(createPoller(), { seed: 1 })
    const samples = new Set()
    const { notices } = await collectNotices(() => {
      while (simulation.step()) samples.add(activeSample)
    })
    expect([...samples]).toEqual([null])
    expect(notices).toHaveLength(1)
  })

  it('does not fail the run if it cannot be written', async () => {
    const world = createPoller()
    const { result } = await collectNotices(() => {
      const { descriptor } = noticeSettings
      noticeSettings.descriptor = 2 ** 20
      const run = simulate(world, { seed: 1 })
      noticeSettings.descriptor = descriptor
      return run
    })
    expect(result.verdict).toBe('passed')
  })

  it('is not given for a run without real code', async () => {
    const { notices } = await collectNotices(
      () => simulate(raftSwarm, { seed: 1 }),
      advanceBy(1_000),
    )
    expect(notices).toEqual([])
  })
})
