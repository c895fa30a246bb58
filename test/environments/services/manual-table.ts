import { readFileSync } from 'node:fs'

const manual = readFileSync(new URL('../../../docs/program-limits.md', import.meta.url), 'utf8')
const table = manual.slice(manual.indexOf('| Package | Inline |')).split('\n\n')[0]!

/** What the manual says of each package. A cell starts with "yes", "refused" or "–". */
export const documentedPackages = table
  .split('\n')
  .slice(2)
  .flatMap((row) => {
    const [, names, inline, asProgram] = row.split('|').map((cell) => cell.trim())
    return [...names!.matchAll(/`(.+?)`/g)].map(([, name]) => ({
      name: name!,
      inline: inline!,
      asProgram: asProgram!,
    }))
  })
