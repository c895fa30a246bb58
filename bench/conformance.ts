// Runs each planted bug through the conformance suite of its problem, with the suite's default
// number of seeds and no guided runs, and prints the first seed that fails.
import { simulate } from '../src/engine.ts'
import { builtIns } from '../test/protocols/conformance/built-in-suites.ts'

/** Bugs that need a request that no suite's client sends, or a fault that no seed draws. */
const unobservable = new Set([
  'changes-membership-before-own-commit',
  'removes-a-live-voter-first',
  'deaf-leader-keeps-leading',
  'merges-commands-without-a-session',
])

/** Raft's bugs are planted in the configuration that runs the faulty code. */
function isPlantedIn(protocol: string, bug: string): boolean {
  if (!protocol.includes('raft')) return true
  return protocol === (bug.includes('lease') ? 'raft with leases' : 'plain raft')
}

let [found, total] = [0, 0]
for (const [protocol, { bugs, createSuite }] of Object.entries(builtIns))
  for (const bug of bugs) {
    if (unobservable.has(bug) || !isPlantedIn(protocol, bug)) continue
    const suite = createSuite(bug)
    let result = 'not found'
    for (let seed = 1; seed <= suite.seeds! && result === 'not found'; seed++) {
      const [violation] = simulate(suite, { seed }).violations
      if (violation !== undefined) result = `seed ${seed}: ${violation.property}`
    }
    total++
    if (result !== 'not found') found++
    console.log(`${protocol}, ${bug}: ${result}`)
  }
console.log(`Found ${found} of ${total}.`)
