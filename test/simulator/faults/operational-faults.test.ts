import { once } from 'node:events'
import net from 'node:net'
import {
  at,
  crash,
  databaseFault,
  deploy,
  describeFault,
  disconnect,
  type Fault,
  heal,
  kill,
  minutes,
  ms,
  parseFault,
  pause,
  scenario,
  seconds,
} from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { listFaultVariants } from '../../../src/failures/plans/simplifications.ts'
import { validateFault } from '../../../src/simulator/faults/validate.ts'
import { catchFailure, runOnce } from '../../real-code/inline/run-once.ts'
import { inlineProgram, runAndGetOutput } from '../../real-code/programs/inline-programs.ts'

const realistic = { network: { connections: { realistic: true } }, until: minutes(60) }

const echoServers = {
  'an inline node': () => () =>
    net.createServer((far) => far.on('error', () => {}).pipe(far)).listen(7),
  'a program': () =>
    inlineProgram("net.createServer((far) => far.on('error', () => {}).pipe(far)).listen(7)"),
}

/** Connects to the node `echo`, and logs what the socket reports. */
async function connect() {
  const events: string[] = []
  const socket = net
    .connect(7, 'echo')
    .on('data', (data) => events.push(`${data}`))
    .on('end', () => events.push('end'))
    .on('error', ({ code }: NodeJS.ErrnoException) => events.push(code!))
  await once(socket, 'connect')
  return { socket, events }
}

it.each<[Fault, string]>([
  [kill('a', { lasts: ms(5) }), 'kill a for 5 ms'],
  [deploy('a'), 'deploy a'],
  [deploy('a', { lasts: ms(5) }), 'deploy a, down for 5 ms'],
  [deploy('a', { grace: seconds(1), lasts: ms(5) }), 'deploy a with 1 s to exit, down for 5 ms'],
  [disconnect('a', 'b'), 'reset all connections of a → b'],
  [
    disconnect('a', 'b', { how: 'close', connection: 2, afterBytes: 7 }),
    'close connection 2 of a → b after byte 7',
  ],
  [
    disconnect('a', 'b', { how: 'silence', lasts: ms(5) }),
    'silence all connections of a → b for 5 ms',
  ],
  [databaseFault('a', 'failover', { lasts: ms(5) }), 'database of a: failover for 5 ms'],
])('%o is written and read as "%s"', (fault, text) => {
  validateFault(fault, ['a', 'b'], [], 'the fault')
  expect([describeFault(fault), parseFault(text)]).toEqual([text, fault])
})

it.each<[string, Fault]>([
  ["'a' twice", disconnect('a', 'a')],
  ['disconnect.to', disconnect('a', 'c')],
  ['Remove lasts', disconnect('a', 'b', { lasts: 1 })],
  ['database.fault', parseFault('database of a: reboot')],
])('an invalid fault is refused with "%s"', (text, fault) => {
  expect(() => validateFault(fault, ['a', 'b'], [], 'the fault')).toThrow(text)
})

it('shrinking never makes a silence endless', () => {
  const fault = disconnect('a', 'b', { how: 'silence', lasts: ms(123) })
  const texts = listFaultVariants(at(0, fault)).map((variant) => describeFault(variant.fault))
  expect(texts).toContain('silence all connections of a → b for 100 ms')
  expect(texts).not.toContain('silence all connections of a → b')
})

describe.each(Object.entries(echoServers))('a connection to %s', { tags: 'slow' }, (_, create) => {
  const run = (body: (sim: Sim) => unknown) => {
    const server = create()
    return runOnce((sim) => {
      sim.node('echo', server as () => unknown)
      return body(sim)
    }, realistic)
  }

  it.each([
    ['close', ['end']],
    ['reset', ['ECONNRESET']],
    ['silence', []],
  ] as const)('loses its data in a %s, even after healing, and spares others', (how, expected) =>
    run(async (sim) => {
      const [first, second] = [await connect(), await connect()]
      for (const { socket } of [first, second]) socket.write('a')
      await sim.inject(disconnect('test', 'echo', { how, connection: 1 }))
      await sim.inject(heal())
      await sim.sleep(minutes(1))
      expect([first.events, second.events]).toEqual([expected, ['a']])
    }),
  )

  it('delivers its data after a silence with a duration', () =>
    run(async (sim) => {
      const { socket, events } = await connect()
      await sim.inject(disconnect('test', 'echo', { how: 'silence', lasts: seconds(60) }))
      socket.write('a')
      await sim.until(() => events.length > 0)
      expect([events, Math.floor(performance.now() / 10_000)]).toEqual([['a'], 6])
    }))

  it.each([
    ['a write', (socket: net.Socket) => socket.write('a'), 925],
    ['a keep-alive probe', (socket: net.Socket) => socket.setKeepAlive(true, 5_000), 15],
  ])('times out as on Linux after %s', (_, act, expectedSeconds) =>
    run(async (sim) => {
      const { socket, events } = await connect()
      await sim.inject(disconnect('test', 'echo', { how: 'silence' }))
      const start = Date.now()
      act(socket)
      await sim.until(() => events.includes('ETIMEDOUT'))
      expect(Math.round((Date.now() - start) / 1_000)).toBe(expectedSeconds)
    }),
  )

  it.each([
    ['closes in a kill', kill, ['end']],
    ['closes in a deploy', deploy, ['end']],
    ['stays open in a crash', crash, []],
  ])('%s, and new ones are refused until the restart', (_, stop, expected) =>
    run(async (sim) => {
      const { events } = await connect()
      await sim.inject(stop('echo', { lasts: seconds(1) }))
      await expect(connect()).rejects.toMatchObject({ code: 'ECONNREFUSED' })
      await sim.sleep(seconds(2))
      await connect()
      expect(events).toEqual(expected)
    }),
  )
})

describe('an inline node', { tags: 'slow' }, () => {
  it.each<[Fault, string]>([
    [kill('echo'), 'hello'],
    [disconnect('test', 'echo', { how: 'close', afterBytes: 2 }), 'he'],
  ])('that has written before %o delivers "%s"', (fault, expected) =>
    runOnce(async (sim) => {
      const greet = (far: net.Socket) => far.write('hello', () => sim.inject(fault))
      sim.node('echo', () => net.createServer((far) => far.on('data', () => greet(far))).listen(7))
      const { socket, events } = await connect()
      socket.write('a')
      await sim.sleep(seconds(1))
      expect(events).toEqual([expected, 'end'])
    }),
  )

  it.each<[string, (timer: NodeJS.Timeout) => unknown, number]>([
    ['calls process.exit', () => process.exit(0), 2_000],
    ['signals itself', () => process.kill(process.pid, 'SIGTERM'), 2_000],
    ['has no work left', (timer) => clearInterval(timer), 2_000],
    ['runs out of time', () => {}, 5_000],
  ])('is replaced by a deploy when it %s', (_, finish, expected) =>
    runOnce(async (sim) => {
      const start = Date.now()
      const [deployed, other] = ['a', 'b'].map((name) =>
        sim.node(name, () => {
          const timer = setInterval(() => {}, 700)
          process.once('SIGTERM', () => setTimeout(async () => finish(timer), 2_000))
          return Date.now() - start
        }),
      )
      await sim.inject(deploy('a', { grace: seconds(5) }))
      await sim.sleep(seconds(10))
      expect([deployed!.value, other!.value]).toEqual([expected, 0])
    }),
  )

  it('is reported if disconnect names it before its client', async () => {
    const body = async (sim: Sim) => {
      sim.node('echo', echoServers['an inline node']())
      await connect()
      await sim.inject(disconnect('echo', 'test'))
    }
    await expect(runOnce(body, { diagnostics: 'error' })).rejects.toThrow('Name the client first')
  })

  it('is refused as the node of a database fault', async () => {
    const body = (sim: Sim) => sim.inject(databaseFault(sim.node('a', () => {}).name, 'restart'))
    await expect(runOnce(body)).rejects.toThrow('postgres() or redis()')
  })

  it('has its failure shrunk to the deploy that causes it', async () => {
    const faults = [at(ms(5), disconnect('test', 'a')), at(ms(123), deploy('a', { grace: ms(50) }))]
    const body = async (sim: Sim) => {
      const start = Date.now()
      const node = sim.node('a', () => {
        process.on('SIGTERM', () => setInterval(() => {}, 1_000))
        return Date.now()
      })
      await sim.sleep(seconds(1))
      expect(node.value).toBe(start)
    }
    const { message } = await catchFailure(runOnce(body, { faults }))
    expect(message).toContain('deploy a with 50 ms to exit')
    expect(message).not.toContain('reset all')
  })
})

describe('a program', () => {
  const listOutput = (code: string, faults: readonly Fault<'n1'>[], healAt = seconds(50)) =>
    runAndGetOutput(
      scenario({
        title: 'A program is stopped',
        nodes: { n1: inlineProgram(code, { files: { a: 'old' } }) },
        faults: faults.map((fault) => at(seconds(1), fault)),
        healAt,
        storage: { fsync: ms(10) },
        until: seconds(60),
      }),
      1,
    )
  const server = 'log(Date.now() % 1e5); setInterval(() => {}, 1e4);'
  const graceful = `${server} process.on('SIGTERM', () => setTimeout(() => process.exit(143), 3000))`

  it.each<[string, string, Fault<'n1'>[], string]>([
    ['ignores signals', server, [deploy('n1')], '1000'],
    ['exits in time', graceful, [deploy('n1', { lasts: ms(500) })], '4500'],
    ['exits too late', graceful, [deploy('n1', { grace: seconds(2) })], '3000'],
    ['is paused', graceful, [pause('n1'), deploy('n1')], '31000'],
    ['crashes meanwhile', graceful, [deploy('n1'), crash('n1', { lasts: ms(1) })], '1001'],
  ])('that %s is restarted once by a deploy', (_, code, faults, restartedAt) => {
    expect(listOutput(code, faults)).toEqual(['0', restartedAt])
  })

  it('keeps its grace period when faults heal', () => {
    const faults = [deploy('n1', { lasts: seconds(20) })]
    expect(listOutput(graceful, faults, seconds(2))).toEqual(['0', '4000'])
  })

  it('keeps only the writes that it had reached when it is killed between blocking calls', () => {
    const code = `log(fs.readFileSync('a').length, fs.existsSync('b'), fs.existsSync('c'))
      setTimeout(() => {
        fs.writeFileSync('b', '')
        for (let count = 0; count < 9; count++) fs.appendFileSync('a', '.', { flush: true })
        fs.writeFileSync('c', '')
      }, 975)`
    expect(listOutput(code, [kill('n1')])[1]).toBe('6 true false')
  })

  it('keeps its unsynced writes in a kill', () => {
    const code = "log(fs.readFileSync('a', 'utf8')); fs.writeFileSync('a', 'new')"
    expect(listOutput(code, [kill('n1')])).toEqual(['old', 'new'])
  })
})
