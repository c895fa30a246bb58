// One search in a process of its own: node search.mjs VARIANT OPTIONS CPU_SECONDS_MAX.
// It prints its outcome as JSON, and exits before a failure is shrunk. The further option
// `changes: false` leaves the adapter's addServer and removeServer out.

import { writeSync } from 'node:fs'
import { checkConformance } from 'lightcone/inline'
import { loadVariant } from './variants.mjs'

const [variant, options, secondsMax] = process.argv.slice(2)
const warnings = []

function readCpuSeconds() {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

function finish(outcome, details) {
  writeSync(1, JSON.stringify({ outcome, details, warnings, seconds: readCpuSeconds() }))
  // lightcone would fail a process that ends while its search is pending.
  process.removeAllListeners('exit').exit()
}

console.log = () => {}
console.warn = (text) => warnings.push(text)
process.stderr.write = (text) => text.includes("'store' fails") && finish('fails', text)
setInterval(() => readCpuSeconds() > Number(secondsMax) && finish('stopped'), 50)

const { adapter, tolerates } = loadVariant(variant)
const defaults = { title: 'store', corpus: false, tolerates }
const { changes = true, ...given } = JSON.parse(options)
const omitted = changes ? {} : { addServer: undefined, removeServer: undefined }
await checkConformance('key-value', { ...adapter, ...omitted }, { ...defaults, ...given })
finish('passes')
