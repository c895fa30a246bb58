import { createServer, type RequestListener, request } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { ms, races, serviceFaults } from 'lightcone'
import { program } from 'lightcone/host'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { listFaultVariants } from '../../../src/failures/plans/simplifications.ts'
import { readCorpus } from '../../../src/platform/corpus/corpus.ts'
import { describeFault, describeTimedFault } from '../../../src/simulator/faults/describe.ts'
import { parseFault } from '../../../src/simulator/faults/parse.ts'
import { createCorpus } from '../../front-ends/testing/temporary-corpus.ts'
import { catchFailure, runOnce } from '../../real-code/inline/run-once.ts'
import { writeTempFile } from '../../real-code/programs/inline-programs.ts'

const run = (body: (sim: Sim) => unknown, options: SimulatedOptions = {}) =>
  simulated({ faults: [races()], seeds: 1, corpus: false, budget: 0, ...options }, body)

/** Answers with the caller's name, which it keeps in a shared variable unless it is fixed. */
function createHandler(isFixed: boolean): RequestListener {
  let current: unknown
  return (incoming, response) => {
    const own = incoming.headers.user
    current = own
    incoming.resume().on('end', () => response.end(isFixed ? own : current))
  }
}

type Client = (url: string, user: string) => Promise<string>

const sendByRequest =
  (isSplit: boolean): Client =>
  (url, user) =>
    new Promise((resolve, reject) => {
      const outgoing = request(url, { method: 'POST', headers: { user } }, (response) =>
        resolve(text(response)),
      ).on('error', reject)
      if (!isSplit) outgoing.end('{}')
      else {
        outgoing.flushHeaders()
        setTimeout(() => outgoing.end('{}'), 50)
      }
    })

const clients = {
  fetch: async (url, user) =>
    (await fetch(url, { method: 'POST', headers: { user }, body: '{}' })).text(),
  'one write': sendByRequest(false),
  'two writes': sendByRequest(true),
} satisfies Record<string, Client>

/** Each returns a function that starts a server, and returns its address. */
const servers = {
  node: (isFixed) => (sim) => {
    sim.node('api', () => createServer(createHandler(isFixed)).listen(80))
    return 'http://api'
  },
  loopback: (isFixed) => () => {
    createServer(createHandler(isFixed)).listen(80)
    return 'http://127.0.0.1'
  },
  program(isFixed) {
    const code = `require('node:http').createServer((${createHandler})(${isFixed})).listen(80)`
    const spec = program(writeTempFile(code, 'server.cjs'))
    return (sim) => {
      sim.node('api', spec)
      return 'http://api'
    }
  },
} satisfies Record<string, (isFixed: boolean) => (sim: Sim) => string>

/** The second request starts later, so that only a late body lets it in. */
function checkNames(server: keyof typeof servers, client: Client, isFixed = false) {
  const start = servers[server](isFixed)
  return async (sim: Sim) => {
    const url = start(sim)
    const names = await Promise.all([
      client(url, 'a'),
      sleep(200).then(() => clients.fetch(url, 'b')),
    ])
    if (names.join() !== 'a,b') throw new Error(`The names are ${names}.`)
  }
}

test.for([
  ['node', 'fetch'],
  ['node', 'one write'],
  ['node', 'two writes'],
  ['program', 'fetch'],
  ['loopback', 'fetch'],
] as const)(
  'a shared context is found, and its fix passes: %s, %s',
  { tags: 'slow' },
  async ([server, client]) => {
    const { corpus } = createCorpus()
    const body = checkNames(server, clients[client])
    const { seed, message } = await catchFailure(
      simulated({ faults: [races()], seeds: 1, corpus, save: true }, body),
    )
    expect(seed).toMatch(/^race /)
    expect(message).toMatch(
      server === 'loopback'
        ? /the body of loopback POST \/ #1 arrives \d+ ms after its headers/
        : /api gets the headers, but the body is delayed until.*the late body of POST \/ #1/s,
    )
    const [saved] = readCorpus(corpus).saved
    expect(saved!.failure.plan.faults.map(({ fault }) => describeFault(fault))).toEqual([
      expect.stringMatching(/^hold the body of `(loopback )?POST \/` #1 .* back by [2-4]00 ms$/),
    ])
    await expect(run(body, { replay: saved!.path, seeds: undefined })).rejects.toThrow('are b,b')
    await run(checkNames(server, clients[client], true), { corpus })
  },
)

test('a request that came first is delayed until after the headers', { tags: 'slow' }, async () => {
  const { message } = await catchFailure(
    run(async (sim) => {
      const url = servers.node(false)(sim)
      const read = fetch(url, { headers: { user: 'a' } })
      await sleep(20)
      const name = await clients.fetch(url, 'b')
      await read
      if (name !== 'b') throw new Error(`The name is ${name}.`)
    }),
  )
  expect(message).toContain('The name is a.')
})

test('a body arrives while the handler of another request is at work', {
  tags: 'slow',
}, async () => {
  const { message } = await catchFailure(
    run(async (sim) => {
      sim.node('api', () => {
        let isLocked = false
        createServer(async (incoming, response) => {
          if (incoming.method === 'POST') {
            const wasLocked = isLocked
            await text(incoming)
            response.end(`${isLocked && !wasLocked}`)
          } else {
            isLocked = true
            await sleep(100)
            isLocked = false
            response.end()
          }
        }).listen(80)
      })
      const [hasIgnoredLock] = await Promise.all([
        clients.fetch('http://api', 'a'),
        sleep(100).then(() => fetch('http://api')),
      ])
      if (hasIgnoredLock === 'true') throw new Error('A write has ignored the lock.')
    }),
  )
  expect(message).toContain('A write has ignored the lock.')
})

test.for<[string, SimulatedOptions['faults']]>([
  ['without races()', [serviceFaults({ kinds: ['delay'], lastFor: [ms(1), ms(750)] })]],
  ['for longer than lastFor', [races({ lastFor: [ms(1), ms(50)] })]],
])('no body is held %s', { tags: 'slow' }, async ([, faults]) => {
  await run(checkNames('node', clients.fetch), { faults: faults! })
})

const holdBody = (target: string, by = '300 ms') => ({
  at: 0,
  fault: parseFault(`hold the body of ${target} from test to api back by ${by}`),
})

test('a request without a body, and the next on its connection, are not held', async () => {
  await runOnce(
    async (sim) => {
      const url = servers.node(true)(sim)
      const start = Date.now()
      for (const user of ['a', 'b']) {
        await (await fetch(url, { headers: { user } })).text()
        // The connection returns to its pool meanwhile.
        await sleep(10)
      }
      expect(Date.now() - start).toBeLessThan(300)
    },
    { faults: [holdBody('`GET /` #1')], diagnostics: 'off' },
  )
})

test('the body of a reply cannot be held', async () => {
  const faults = [holdBody('the reply to `POST /` #1')]
  await expect(runOnce(checkNames('node', clients.fetch), { faults })).rejects.toThrow(
    'Only the body of a request can be held.',
  )
})

test('shrinking tries to hold the whole request in place of its body', () => {
  expect(listFaultVariants(holdBody('`POST /` #1')).map(describeTimedFault)).toContain(
    'hold `POST /` #1 from test to api back by 300 ms',
  )
})

test('the hold of a body is parsed as it is printed', () => {
  const line = 'hold the body of `POST /` #1 from test to api back by 5 ms'
  expect(parseFault(line)).toMatchObject({ action: { type: 'hold', by: ms(5), bodyOnly: true } })
  expect(describeFault(parseFault(line))).toBe(line)
})
