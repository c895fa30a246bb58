/** For each command, its flags as `--help` lists them; `<>` and `[]` mark those that take a value. */
export type CommandReport = Record<string, string[]>

/** Walks the help of the command line, from the given command down. */
export async function reportCommands(
  help: (command: readonly string[]) => Promise<string>,
  command: readonly string[] = [],
): Promise<CommandReport> {
  const text = await help(command)
  const flags = [...text.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)(?: ([<[]))?/gm)].map(
    ([, flag, bracket]) => `${flag}${{ '<': ' <>', '[': ' []' }[bracket ?? ''] ?? ''}`,
  )
  const report: CommandReport = { [command.join(' ')]: flags }
  const [, listing = ''] = text.split(/^Commands:$/m)
  for (const [, name] of listing.matchAll(/^ {2}([a-z][\w-]*)/gm))
    if (name !== 'help') Object.assign(report, await reportCommands(help, [...command, name!]))
  return report
}
