// Sorts the replies that list a server's own tables, whose order differs between its processes.

import { encodeString, parse } from './resp.ts'

/** Sorts the reply to CONFIG GET, and hides the server's folder. */
export function normalizeSettings(reply: string, folder: string): string {
  const items = parse(reply)!.value
  if (!Array.isArray(items)) return reply
  const encoded = items.map((item) => encodeString(`${item}`.replace(folder, '/data')))
  const pairs = encoded.flatMap((name, index) => (index % 2 === 0 ? name + encoded[index + 1] : []))
  return reply.slice(0, reply.indexOf('\n') + 1) + pairs.sort().join('')
}

export function sortList(reply: string): string {
  return editList(reply, (items) => items.sort())
}

/** Sorts the reply to COMMAND. The last field of each entry lists its subcommands. */
export function sortCommands(reply: string): string {
  const sortSubcommands = (entry: string) =>
    editList(entry, (fields) => fields.with(-1, sortList(fields.at(-1)!)))
  return editList(reply, (entries) => entries.map(sortSubcommands).sort())
}

/** Passes the encoded items of an array or set to `edit`. Any other reply stays as it is. */
function editList(reply: string, edit: (items: string[]) => string[]): string {
  const header = /^[*~]\d+\r\n/.exec(reply)?.[0]
  if (header === undefined) return reply
  const items: string[] = []
  for (let at = header.length; at < reply.length; at += items.at(-1)!.length)
    items.push(reply.slice(at, parse(reply, at)!.end))
  return header + edit(items).join('')
}
