// Runs in a user's project and prints the deep hashes of scenario files, by path.
import { pathToFileURL } from 'node:url'
import { simulate } from 'lightcone'

const [seeds, ...paths] = process.argv.slice(2)
const hashes = {}
for (const path of paths) {
  const { default: scenario } = await import(pathToFileURL(path).href)
  hashes[path] = Array.from(
    { length: Number(seeds) },
    (_, index) => simulate(scenario, { seed: index + 1, deepHash: true }).hash,
  )
}
console.log(JSON.stringify(hashes))
