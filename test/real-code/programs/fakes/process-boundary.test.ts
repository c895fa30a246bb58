import { describe, expect, test } from 'vitest'
import { at, ms, parseFault, serviceFaults } from '../../../../src/engine.ts'
import { program } from '../../../../src/entries/host.ts'
import { simulated } from '../../../../src/entries/inline.ts'
import { writeTempFile } from '../inline-programs.ts'

/** Each stores the messages a and b, and acknowledges them by a synchronous method. */
const consumers = {
  'a loop': `for (const id of 'ab') { store(id); broker.ack(id) }`,
  'an assignment': `for (const id of 'ab') { store(id); broker.acked += id }`,
  'a callback': `broker.consume((id) => { store(id); broker.ack(id) })`,
  'a finally block': `for (const id of 'ab') try { store(id) } finally { broker.ack(id) }`,
}

const earlyConsumers = {
  'a loop': `for (const id of 'ab') { broker.ack(id); store(id) }`,
  'a callback': `broker.consume((id) => { broker.ack(id); store(id) })`,
}

const stores = {
  'an append': `fs.appendFileSync(id, id, { flush: true })`,
  'a rename': `fs.writeFileSync('new', id, { flush: true })
    fs.renameSync('new', id)
    fs.fsyncSync(fs.openSync('.', 'r'))`,
}

/** Consumes from 10 ms on, with 10 ms for each sync. Returns the acknowledged messages of each run. */
async function check(consume: string, store: string, options): Promise<Set<string>> {
  const file = writeTempFile(`
    const [fs, http, broker] = ['fs', 'http', 'broker'].map(require)
    function store(id) { ${store} }
    const read = (id) => (fs.existsSync(id) ? fs.readFileSync(id, 'utf8') : '')
    http.createServer((_, response) => response.end(read('a') + read('b'))).listen(80)
    if (broker.isFirstStart()) setTimeout(() => { ${consume} }, 10)`)
  const outcomes = new Set<string>()
  const settings = { seeds: 3, corpus: false, diagnostics: 'off', storage: { fsync: ms(10) } }
  await simulated({ ...settings, ...options }, async (sim) => {
    let starts = 0
    const broker = {
      acked: '',
      isFirstStart: () => starts++ === 0,
      ack(id: string) {
        broker.acked += id
      },
      consume(handle) {
        setTimeout(() => ['a', 'b'].map((id) => handle(id)))
      },
      async ping() {},
    }
    sim.node('app', program(file, { modules: { broker: sim.fake('broker', broker) } }))
    await sim.sleep(ms(200))
    await sim.endFaults()
    const stored = await (await fetch('http://app')).text()
    if (!stored.startsWith(broker.acked)) throw new Error('An acknowledged message is lost.')
    outcomes.add(broker.acked)
  })
  return outcomes
}

const powerLoss = 'crash app for 1 ms and lose all unsynced writes'
const during = (time: number, fault: string) => ({ seed: 1, faults: [at(time, parseFault(fault))] })

describe.each(Object.entries(stores))('with %s', (_name, store) => {
  describe.each(Object.entries(consumers))('a sync before an acknowledgement in %s', (_, code) => {
    test.for(['kill app for 1 ms', powerLoss])('is not taken back by: %s', async (fault) => {
      expect(await check(code, store, during(ms(15), fault))).toEqual(new Set(['ab']))
    })

    test('passes the systematic runs', { tags: 'slow' }, async () => {
      const faults = [serviceFaults({ kinds: ['kill', 'crash'], nodes: ['app'] })]
      expect(await check(code, store, { faults })).toContain('ab')
    })
  })

  test.for(Object.entries(earlyConsumers))(
    'an early acknowledgement in %s fails',
    { tags: 'slow' },
    ([, code]) =>
      expect(check(code, store, during(ms(15), powerLoss))).rejects.toThrow('message is lost'),
  )
})

test('a process goes on after it has blocked in the callback of a fake', async () => {
  const outcomes = await check(consumers['a callback'], stores['an append'], { seed: 1 })
  expect(outcomes).toEqual(new Set(['ab']))
})

test('a second crash does not take the sync back either', async () => {
  const faults = [ms(12), ms(14)].map((time) => at(time, parseFault(powerLoss)))
  const outcomes = await check(consumers['a loop'], stores['a rename'], { seed: 1, faults })
  expect(outcomes).toEqual(new Set(['ab']))
})

test('an acknowledgement syncs nothing', { tags: 'slow' }, () => {
  const store = `fs.writeFileSync('other', '', { flush: true }); fs.writeFileSync(id, id)`
  return expect(check(consumers['a loop'], store, during(ms(15), powerLoss))).rejects.toThrow(
    'message is lost',
  )
})

test('a report does not say that a crash has interrupted such a sync', {
  tags: 'slow',
}, async () => {
  const store = `fs.fsyncSync(fs.openSync('.', 'r')); fs.writeFileSync(id, id)`
  const { message } = await check(consumers['a loop'], store, during(ms(15), powerLoss)).catch(
    (error) => error,
  )
  expect(message).toContain('message is lost')
  expect(message).not.toMatch(/interrupts|never returns/)
})

describe('a fault at a call that precedes the sync', () => {
  const store = `fs.writeFileSync(id, id); fs.fsyncSync(fs.openSync(id, 'r'))`
  const faults = [at(0, parseFault(`${powerLoss}, 5 ms after \`writeFile a\` #1 on app`))]

  test.for(['a loop', 'a finally block'])('ends %s before its acknowledgement', async (name) => {
    expect(await check(consumers[name], store, { seed: 1, faults })).toEqual(new Set(['']))
  })

  test('restarts the process even if the faults heal first', async () => {
    const options = { seed: 1, faults, healAt: ms(12) }
    expect(await check(consumers['a loop'], store, options)).toEqual(new Set(['']))
  })

  test('does not interrupt the callback of a fake', async () => {
    const outcomes = await check(consumers['a callback'], store, { seed: 1, faults })
    expect(outcomes).toEqual(new Set(['ab']))
  })

  test('finds an early acknowledgement that another synchronous method follows', () => {
    const code = `broker.ack('a'); store('a'); broker.ack('')`
    return expect(check(code, store, { seed: 1, faults })).rejects.toThrow('message is lost')
  })
})
