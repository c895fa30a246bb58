// Refuses a machine on which Node or TypeScript would find packages that this project has not
// brought: what should be missing is found there, and what is found may not be ours.
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { homedir, tmpdir } from 'node:os'
import { dirname, join } from 'node:path'

const lookedInto = [dirname(process.cwd()), tmpdir(), homedir()].flatMap((folder) =>
  createRequire(join(folder, 'any.js')).resolve.paths('any'),
)
const strays = [...new Set(lookedInto)].filter(
  (path) => /node_modules$/.test(path) && existsSync(path),
)
if (strays.length > 0) {
  console.error(
    `Expected no packages but the checkout's own, got some that Node and TypeScript look into as well. Remove ${strays.join(' and ')}, then start again.`,
  )
  process.exitCode = 1
}
