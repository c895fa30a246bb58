import { readdirSync, readFileSync } from 'node:fs'

/**
 * All scenarios, such as `./scenarios/raft/leader-crashes.ts`; not the modules that several of them
 * share.
 */
export const scenarioPaths = readdirSync('scenarios', { recursive: true, encoding: 'utf8' })
  .map((path) => `./scenarios/${path.replaceAll('\\', '/')}`)
  .filter((path) => path.endsWith('.ts') && /^export default /m.test(readFileSync(path, 'utf8')))
  .sort()
