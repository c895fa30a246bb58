// `fixed-list.mjs <length>`: prints the CPU nanoseconds to find, shrink and explain one repeated
// request, among generated operations of which none may be removed.
import 'lightcone/hermetic'
import { createServer } from 'node:http'
import * as fc from 'fast-check'
import { serviceFaults } from 'lightcone'
import { simulated } from 'lightcone/inline'

const length = Number(process.argv[2])
const options = {
  seeds: 3,
  corpus: false,
  diagnostics: 'off',
  operations: fc.array(fc.integer({ min: 1, max: 9 }), { minLength: length, maxLength: length }),
  faults: [serviceFaults({ kinds: ['drop'] })],
}
const message = 'An amount was added twice.'

function succeeds(url) {
  return fetch(url, { signal: AbortSignal.timeout(500) }).then(
    () => true,
    () => false,
  )
}

async function addAmounts(sim) {
  let sum = 0
  let expected = 0
  sim.node('api', () =>
    createServer((request, response) => {
      sum += Number(request.url.split('/')[3])
      response.end()
    }).listen(80),
  )
  for (const [index, amount] of sim.operations.entries()) {
    expected += amount
    while (!(await succeeds(`http://api/add/${index + 1}/${amount}`)));
  }
  await sim.endFaults()
  if (sum !== expected) throw new Error(message)
}

const before = process.cpuUsage()
const outcome = await simulated(options, addAmounts).catch((error) => error)
const { user, system } = process.cpuUsage(before)
if (!outcome?.message?.includes(message)) throw new Error(`Expected '${message}', got ${outcome}.`)
console.log((user + system) * 1_000)
