// Usage: node .ci/check-release.mjs <tag>. Lists what keeps the package in the working directory
// from being published under that tag, and fails if there is anything.
import { readFileSync } from 'node:fs'

const [tag] = process.argv.slice(2)
const manifest = JSON.parse(readFileSync('package.json', 'utf8'))
const [, newestHeading] = /^## (.*)$/m.exec(readFileSync('CHANGELOG.md', 'utf8')) ?? []
const { version } = manifest

const problems = []
if (tag !== `v${version}`)
  problems.push(`The tag is ${tag ?? 'missing'}, but package.json needs the tag v${version}.`)
if (newestHeading !== version)
  problems.push(`CHANGELOG.md begins with "${newestHeading}". Give it a section "${version}".`)
for (const field of ['repository', 'homepage', 'bugs'])
  if (manifest[field] === undefined) problems.push(`package.json has no "${field}". Fill it in.`)

if (problems.length > 0) {
  console.error(`${problems.join('\n')}\nSee docs/releasing.md.`)
  process.exit(1)
}
console.log(`${manifest.name} ${version} is ready to publish.`)
