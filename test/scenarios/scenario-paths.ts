import { readdirSync, readFileSync } from 'node:fs'
import type { Scenario } from 'lightcone'

/**
 * All scenarios, such as `./scenarios/raft/leader-crashes.ts`; not the modules that several of them
 * share.
 */
export const scenarioPaths = readdirSync('scenarios', { recursive: true, encoding: 'utf8' })
  .map((path) => `./scenarios/${path.replaceAll('\\', '/')}`)
  .filter((path) => path.endsWith('.ts') && /^export default /m.test(readFileSync(path, 'utf8')))
  .sort()

/** Imports a shipped scenario by its name, such as `raft/leader-crashes`. */
export async function importScenario(name: string): Promise<Scenario> {
  const url = new URL(`../../scenarios/${name}.ts`, import.meta.url)
  return (await import(/* @vite-ignore */ url.href)).default
}
