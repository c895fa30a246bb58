import { isObject } from '../../../simulator/data/kind.ts'
import { hideCredentials } from '../../../simulator/trace/credentials.ts'
import { isList, ObjectSnapshot } from './object-snapshot.ts'

/** Copies the fields of a live object as plain data, without those that only hold behaviour. */
export function copyFields(value: unknown): Record<string, unknown> {
  const snapshot = new ObjectSnapshot(value)
  const contents = snapshot.contents.get(snapshot.root)
  if (contents === undefined) return {}
  noteCredentials(snapshot)
  if (isList(contents)) return { items: snapshot.copy() }
  const fields = [...contents].map(([name, field]) => [name, snapshot.copyPart(field, [value])])
  return Object.fromEntries(fields.filter(([, field]) => isData(field)))
}

/** A copy leaves out the settings of clients, whose credentials the run's traffic may contain. */
function noteCredentials({ root, contents }: ObjectSnapshot): void {
  const paths = new Map<unknown, readonly unknown[]>([[root, []]])
  for (const [object, path] of paths)
    for (const [key, child] of contents.get(object)!.entries()) {
      if (typeof child === 'string') hideCredentials(child, [...path, key])
      else if (contents.has(child) && !paths.has(child)) paths.set(child, [...path, key])
    }
}

/** A record that consists mostly of functions is an interface, such as `node` or `sim`. */
function isData(copy: unknown): boolean {
  if (!isObject(copy)) return copy !== undefined && copy !== '<function>'
  const members = Object.values(copy)
  const functions = members.filter((member) => member === '<function>')
  return Array.isArray(copy) || functions.length <= members.length / 2
}
