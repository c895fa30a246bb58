// Measures what an inline test costs the code that runs after it: the CPU time of a bare `await`
// afterwards, divided by that before lightcone was loaded. Each sample has its own process.
import assert from 'node:assert/strict'
import { createHook } from 'node:async_hooks'
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'

const sampleCount = 5

async function connectRealClient() {
  const server = net.createServer((socket) => socket.unref().write('hello')).unref()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const socket = net.connect(server.address().port, '127.0.0.1')
  await once(socket, 'data')
  socket.unref()
}

async function runInlineTest(prepare) {
  const { allowRealServers, simulated } = await import('lightcone/inline')
  await prepare?.(allowRealServers)
  await simulated({ seeds: 3 }, async (sim) => {
    sim.node('api', () => http.createServer((_, response) => response.end('ok')).listen(80))
    const response = await fetch('http://api')
    assert.equal(await response.text(), 'ok')
  })
}

const cases = {
  'control: any hook, once': () =>
    createHook({ init() {} })
      .enable()
      .disable(),
  hermetic: () => runInlineTest(),
  'no real client': () => runInlineTest((allowRealServers) => allowRealServers()),
  'an open real client': () =>
    runInlineTest((allowRealServers) => {
      allowRealServers()
      return connectRealClient()
    }),
}

async function awaitRepeatedly() {
  for (let index = 0; index < 50_000; index++) await index
}

async function measureFastestRound() {
  const times = []
  for (let round = 0; round < 30; round++) {
    const start = process.cpuUsage()
    await awaitRepeatedly()
    const { user, system } = process.cpuUsage(start)
    times.push(user + system)
  }
  return Math.min(...times)
}

async function measureRatio(run) {
  const before = await measureFastestRound()
  await run()
  return (await measureFastestRound()) / before
}

const [script, selected] = process.argv.slice(1)
if (selected !== undefined) console.log(`${await measureRatio(cases[selected])}`)
else
  for (const name of Object.keys(cases)) {
    const takeSample = () => Number(execFileSync(process.execPath, [script, name]))
    const ratios = Array.from({ length: sampleCount }, takeSample).sort((a, b) => a - b)
    const [min, median, max] = [0, sampleCount >> 1, -1].map((at) => ratios.at(at).toFixed(2))
    console.log(`${name.padEnd(24)} ${median} times (${min} to ${max})`)
  }
