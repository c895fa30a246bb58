// An external node that counts requests on its disk. The option `flaw` takes effect at the third.
import { spawn } from 'node:child_process'
import { writeFileSync, writeSync } from 'node:fs'
import { createInterface } from 'node:readline'

let boot
let count
let countSinceStart = 0

const print = (text) => process.stdout.write(text)
const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)

const flaws = {
  prints: () => print(boot.options.text),
  floods: () => print('x'.repeat(17 << 20)),
  logs: () => process.stderr.write('x'.repeat(500_000)),
  throws: () => JSON.parse('not JSON'),
  exits() {
    writeSync(2, `${new Date().toISOString()} giving up as ${process.pid}\n`)
    process.exit(7)
  },
  exitsIfReused: () => countSinceStart > 3 && process.exit(7),
  hangs: block,
  random: () => Math.random(),
  global: () => countSinceStart,
  seed: () => boot.seed,
  clock: ({ now }) => now,
  spawns() {
    const { pid } = spawn('sleep', ['600'])
    writeFileSync(boot.options.file, JSON.stringify([process.ppid, process.pid, pid]))
    block()
  },
}

function handle(event) {
  if (event.event === 'boot') {
    boot = event
    count = event.options.flaw === 'forgets' ? 0 : (event.disk.count ?? 0)
    writeSync(2, 'booted\n')
    return { protocol: 1, ...event.options.atBoot }
  }
  if (event.event === 'timer') return { state: { [event.name]: event.now } }
  count = (event.memory ?? count) + 1
  countSinceStart++
  const { type, msg_id, payload } = event.message
  const extra = count === 3 ? flaws[boot.options.flaw]?.(event) : undefined
  const message = {
    type: `${type}_ok`,
    in_reply_to: msg_id,
    id: `${boot.self} ${count}`,
    count,
    payload,
    extra,
  }
  return {
    send: [{ to: event.from, message }],
    write: { count },
    state: { count },
    at: 'counter.mjs:42',
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const event = JSON.parse(line)
  const response = { step: event.step, ...handle(event) }
  if (boot.options.reportsMemory) response.memory = count
  print(`${JSON.stringify(response)}\n`)
}
