// Compares the orders under races() with those of real Node.js. There, `stall` blocks the process,
// which forces a late wake-up whatever the speed of the machine.

import { execFileSync } from 'node:child_process'
import { simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { asBody, asProgram, options } from '../../programs/loop/process-bodies.ts'

const common = `const order = [], note = (name) => () => order.push(name);`

function runInNode(code: string): string {
  const script = `${common}
    const stall = (time) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, time)
    const after = (time, run) => (stall(time), run())
    process.on('exit', () => console.log(order.join()))
    setImmediate(() => { ${code} })`
  return execFileSync(process.execPath, ['-e', script], { encoding: 'utf8' }).trim()
}

const failIf = (condition: string, code: string) => `${common}
  const stall = () => {}, after = (time, run) => setTimeout(run, time)
  setTimeout(() => { if (order.join() ${condition}) throw new Error('order: ' + order) }, 3000)
  setImmediate(() => { ${code} })`

/** Runs code in an immediate, with both ends of a connection. */
const withConnection = (code: string) => `
  const server = net.createServer((peer) => peer.once('data', () => setImmediate(() => {
    server.close()
    ${code}
  }))).listen(0, '127.0.0.1', () => client.connect(server.address().port, '127.0.0.1').resume().write('x'))
  const client = new net.Socket()`

const lateOrders = {
  'a timer before the immediates of an immediate': `
    setImmediate(note('a'))
    setImmediate(note('b'))
    setTimeout(note('timer'), 0)
    stall(20)`,
  'timers before an immediate': `
    setTimeout(() => { setImmediate(note('immediate')); process.nextTick(note('tick')) }, 10)
    setTimeout(note('timer'), 12)
    stall(20)`,
  'timers of one duration together': `
    setTimeout(note('a'), 10)
    setTimeout(note('b'), 11)
    after(2, () => { setTimeout(note('c'), 10); stall(20) })`,
  'timers before a close event': withConnection(`
    setTimeout(() => peer.on('close', note('close')).destroy(), 10)
    setTimeout(note('timer'), 12)
    stall(20)`),
  'a timer before loopback data': withConnection(`
    peer.on('data', note('data'))
    client.end('y')
    setTimeout(note('timer'), 10)
    stall(20)`),
  'a timer before the thread pool': `
    require('crypto').pbkdf2('a', 'b', 1, 8, 'sha256', note('work'))
    setTimeout(note('timer'), 10)
    stall(20)`,
}

const fixedOrders = {
  'a close event before a timer of the same immediate': withConnection(`
    peer.on('close', note('close')).destroy()
    setTimeout(note('timer'), 0)
    stall(20)`),
  'the immediates of one iteration together': `
    setImmediate(() => { setTimeout(note('timer'), 0); stall(20) })
    setImmediate(note('immediate'))`,
  'timers in the order of their times': `
    for (const [index, time] of [5, 5, 6, 6, 7, 8].entries()) setTimeout(note(index), time)`,
  'a cancelled timer silent': `
    setTimeout(() => { clearTimeout(second); note('first')() }, 5)
    const second = setTimeout(note('second'), 6)`,
  'an immediate before a timer of the same callback': `
    const step = (left) => {
      if (left > 0) setTimeout(() => { note('t')(); step(left - 1) }, 0)
      setImmediate(note('i'))
    }
    require('crypto').pbkdf2('a', 'b', 1, 8, 'sha256', () => step(300))`,
}

/** The simulation follows Linux. In these cases, Node.js for Windows has another order. */
const linuxOrders = { 'a close event before a timer of the same immediate': 'close,timer' }

describe.each([
  ['a program', asProgram],
  ["a test's body", asBody],
])('races() in %s', (_, create) => {
  const quiet = { ...options, diagnostics: 'off' } as const

  it.each(Object.entries(lateOrders))(
    'runs %s, as a late Node.js does',
    { tags: 'slow' },
    async (_, code) => {
      const order = runInNode(code)
      const body = create(failIf(`=== '${order}'`, code))
      await simulated({ ...quiet, faults: [] }, body)
      await expect(simulated(quiet, body)).rejects.toThrow(`order: ${order}`)
    },
  )

  it.each(Object.entries(fixedOrders))(
    'keeps %s, as Node.js does',
    { tags: 'slow' },
    async (name, code) => {
      const order = (process.platform === 'win32' && linuxOrders[name]) || runInNode(code)
      const body = create(failIf(`!== '${order}'`, code))
      expect((await simulated(quiet, body)).callCoverage!.singleFaults).toBeGreaterThan(0)
    },
  )
})

it("a script's first timer can precede its first immediate", async () => {
  const code = `const timer = setTimeout(() => { throw new Error('timer first') }, 0)
    setImmediate(() => clearTimeout(timer))`
  await expect(simulated(options, asProgram(code))).rejects.toThrow('late for an immediate')
})
