// Measures one case: `node measure.js redis-2632`. Its bug counts as found if the buggy version fails
// a plan that the fixed version passes. With `--fixed`, lists the failures of the fixed version.
// A case without a fixed version must fail with its `symptom`, and pass without faults.
import 'lightcone/inline'
import { describeFault, ms, seconds, serviceFaults } from 'lightcone'
import { simulated } from 'lightcone/inline'

const [name, mode] = process.argv.slice(2)
const {
  versions,
  symptom,
  limits,
  faults = [serviceFaults(limits)],
  createBody,
} = await import(`./cases/${name}.js`)
const options = {
  faults,
  until: seconds(600),
  corpus: false,
  budget: ms(1),
  diagnostics: 'off',
}
const anyFailure = /(?:)/
const print = (line) => process.stdout.write(`${name}: ${line}\n`)
// Hides what the packages log.
console.log = () => {}

/** Runs the test, and returns its first unexpected failure, or else all expected ones. */
async function listFailures(body, more) {
  try {
    return (await simulated({ ...options, ...more }, body)).failingRuns
  } catch (error) {
    if (error.hash !== undefined) return listFailures(body, { plan: error.plan, fails: anyFailure })
    if (error.message.startsWith('Expected a run to fail')) return []
    throw error
  }
}

function describeRun({ plan, callFaults, violations }) {
  const faults = callFaults.map(describeFault).join('; ') || 'no fault'
  const message = violations[0].message.replace(/\s+/g, ' ').slice(0, 200)
  return `seed '${plan.seed}', ${faults}\n    ${message}`
}

/** The fixed version must meet as many faults, or it would pass for the wrong reason. */
async function isFixed(fixed, { plan, callFaults }) {
  const named = { ...plan, conditions: [], faults: callFaults.map((fault) => ({ at: 0, fault })) }
  if ((await listFailures(fixed, { plan: named, fails: anyFailure })).length > 0) return false
  const [run] = await simulated({ ...options, plan: named }, fixed)
  return run.callFaults.length === callFaults.length
}

/** Goes past failures of other causes as a user would: by listing them in the option `fails`. */
async function findBug(buggy, fixed) {
  const known = new Set()
  for (;;) {
    const { size } = known
    const fails = size === 0 ? undefined : new RegExp([...known].join('|'))
    for (const run of await listFailures(buggy, { fails })) {
      if (await isFixed(fixed, run))
        return `found by ${size === 0 ? 'the first' : 'a later'} failure: ${describeRun(run)}`
      print(`another failure: ${describeRun(run)}`)
      known.add(run.violations[0].message.split('\n')[0].replace(/[^a-z ]+/gi, '.+'))
    }
    if (known.size === size) return null
  }
}

async function findSymptom(buggy) {
  if ((await listFailures(buggy, { faults: [] })).length > 0) return null
  const [run] = await listFailures(buggy)
  return run && symptom.test(run.violations[0].message) ? `found: ${describeRun(run)}` : null
}

const fixed = versions[1] && (await createBody(versions[1]))
if (mode === '--fixed' && !fixed) print('has no fixed version')
else if (mode === '--fixed') {
  const failures = await listFailures(fixed, { fails: anyFailure })
  print(`${versions[1]} fails ${failures.length} runs`)
  for (const run of failures) print(describeRun(run))
} else {
  const buggy = await createBody(versions[0])
  const result = await (fixed ? findBug(buggy, fixed) : findSymptom(buggy))
  print(result ?? 'missed')
  process.exitCode = result === null ? 2 : 0
}
