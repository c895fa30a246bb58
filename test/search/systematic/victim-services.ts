// One service, as handlers and as Node.js code. A second after its start, the caller sends an order,
// and repeats it until it is confirmed. The callee works on it for a second. Each node lists what it
// observes in `facts`, and makes some writes that it does not sync.

import type * as Fs from 'node:fs'
import type * as Http from 'node:http'
import type * as Net from 'node:net'
import { defineNode, defineProgram, ms, seconds } from 'lightcone'
import type { Side } from './victim-cells.ts'

export interface Observer {
  facts: string[]
}

type Message = { type: 'order' | 'confirmed' | 'worked' | 'disconnected' }

export const handlerCaller = defineProgram<Observer, Message, { connects: boolean }>('caller', {
  initial: () => ({ facts: ['starts'] }),
  *run({ facts }, ctx) {
    ctx.disk.append('log', Uint8Array.of(1))
    for (let delay = seconds(1); ; delay = seconds(5)) {
      const callee = ctx.options.connects ? ctx.connect('callee') : 'callee'
      yield* ctx.sleep(delay)
      facts.push('sends')
      if ((yield* ctx.call(callee, { type: 'order' }, seconds(150))) !== null) break
      facts.push('fails')
    }
    facts.push('gets a head', 'is done')
  },
})

export const handlerCallee = defineNode<Observer, Message>('callee', {
  initial: () => ({ facts: ['starts'] }),
  boot(_, ctx) {
    ctx.disk.append('log', Uint8Array.of(1))
  },
  on: {
    order({ facts }, _, ctx) {
      facts.push('gets a head', 'receives')
      ctx.work(seconds(1), { type: 'worked' })
    },
    worked(_state, _message, ctx) {
      ctx.reply({ type: 'confirmed' })
      ctx.after(ms(100), 'tidy')
    },
    disconnected() {},
  },
  timeout: {
    tidy({ facts }) {
      facts.push('tidies up')
    },
  },
})

export interface Modules {
  readonly http: typeof Http
  readonly net: typeof Net
  /** That of the node, which the simulator provides. */
  readonly ownProcess: NodeJS.Process
  /** Inline nodes have no files. */
  readonly fs?: typeof Fs
}

/** A program runs this function's text, so it uses nothing from this module. */
export function startHttpNode(side: Side, { http, fs, ownProcess }: Modules): Observer {
  const facts = ['starts']
  const body = 'x'.repeat(100)
  if (fs?.existsSync('log')) {
    if (fs.readFileSync('log').length > 0) facts.push('finds writes')
  } else if (fs) {
    const file = fs.openSync('log', 'a')
    fs.fsyncSync(file)
    for (let count = 0; count < 20; count++) fs.writeSync(file, 'x')
  }
  ownProcess.on('SIGTERM', () => {
    facts.push('gets SIGTERM')
    setTimeout(() => ownProcess.exit(), 10)
  })

  function serve(request: Http.IncomingMessage, response: Http.ServerResponse) {
    facts.push('gets a head')
    request.resume().on('end', async () => {
      facts.push('receives')
      await new Promise((resolve) => setTimeout(resolve, 1_000))
      response.end(body)
      setTimeout(() => facts.push('tidies up'), 100)
    })
  }

  async function order() {
    const patience = setTimeout(() => facts.push('loses patience'), 3_000)
    try {
      const response = await new Promise<Http.IncomingMessage>((resolve, reject) => {
        const options = { method: 'PUT', agent: false, timeout: 150_000 }
        const request = http.request('http://callee/order', options, resolve)
        request.on('error', reject).on('timeout', () => request.destroy(new Error('timeout')))
        request.end(body)
        facts.push('sends')
      })
      clearTimeout(patience)
      facts.push('gets a head', `gets ${response.statusCode}`)
      if ((await response.toArray()).join('') !== body) throw new Error('not confirmed')
      facts.push('is done')
    } catch {
      facts.push('fails')
      setTimeout(order, 5_000)
    }
  }

  if (side === 'callee') http.createServer(serve).listen(80)
  else setTimeout(order, 1_000)
  // A program with nothing left to do would exit.
  setTimeout(() => {}, 1e9)
  return { facts }
}

/** A caller that makes two writes to Redis. A program runs this function's text too. */
export function startRedisCaller(_side: Side, { net }: Modules): Observer {
  const facts = ['starts']

  async function order() {
    const socket = net.connect(6379, 'callee').on('error', () => {})
    const replies = socket[Symbol.asyncIterator]()
    async function set(key: string) {
      socket.write(`*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$1\r\n1\r\n`)
      if (`${(await replies.next()).value}` !== '+OK\r\n') throw new Error('not stored')
    }
    try {
      facts.push('sends')
      await set('order')
      facts.push('stores')
      await new Promise((resolve) => setTimeout(resolve, 100))
      await set('receipt')
      facts.push('is done')
    } catch {
      facts.push('fails')
      setTimeout(order, 5_000)
    }
    socket.destroy()
  }

  setTimeout(order, 1_000)
  setTimeout(() => {}, 1e9)
  return { facts }
}
