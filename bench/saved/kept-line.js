// `kept-line.js <model> <token or file> [report]`: passes a failure to `toUphold`, and prints the
// result, or the report with the line to keep.
import { expect } from 'vitest'

// `expect` works only in vitest's workers, which would double the time, so take the matcher itself.
const matchers = {}
expect.extend = (added) => Object.assign(matchers, added)
await import('lightcone/vitest')
const utils = { RECEIVED_COLOR: String, BOLD_WEIGHT: String, DIM_COLOR: String }

const [model, target, action] = process.argv.slice(2)
const { default: scenario } = await import(`./${model}.js`)
const kept = target.startsWith('lc1_') ? { token: target } : { replay: target }

let result = 'holds'
console.warn = (warning) => {
  if (warning.includes('[stale-')) result = 'stale'
}
// The budget ends the shrinking of a failure that recurs.
const options = { ...kept, file: `${model}.js`, ...(!action && { budget: 1 }) }
const { pass, message } = matchers.toUphold.call({ isNot: false, utils }, scenario, options)
if (action === 'report') result = message()
else if (!pass)
  result = /saved before|given token fails|still fails/.test(message()) ? 'fails' : 'undecided'
console.log(result)
