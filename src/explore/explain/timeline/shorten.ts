/** A longer string loses its middle. */
const stringLengthMax = 60

/**
 * Shortens a text with JSON-like data to about `length` characters. Long strings go first, then the
 * oldest items of lists and tables. The last occurrence of every field remains, and so does every
 * item for which `isImportant` is true, as long as the result is at most three times as long.
 */
export function shortenData(
  text: string,
  length: number,
  isImportant: (item: string) => boolean,
): string {
  if (text.length <= length) return text
  const items = text
    .replace(/"(?:[^"\\]|\\.)*"|'[^'"]*'/g, (string) =>
      isImportant(string) ? string : cutMiddle(string, stringLengthMax),
    )
    .split(/(?<=,)/)
  // An item's field is its names, with the brackets that are open before it; `null` outside data.
  let open = ''
  const fields = items.map((item) => {
    const names = item.match(/[\w$]+(?="?:)/g)?.join() ?? ''
    const field = open === '' ? null : open + names.replace(/\d+/g, '#')
    open = listUnmatched(open + item)
    return field
  })
  const lastOfField = new Map(fields.map((field, index) => [field, index]))
  let excess = items.join('').length - length
  let [shortened, dropped] = ['', '']
  for (const [index, item] of items.entries()) {
    const isRepeated = fields[index] !== null && lastOfField.get(fields[index]!)! > index
    if (excess > 0 && isRepeated && !isImportant(item)) {
      excess -= item.length
      dropped += item
    } else {
      shortened += dropped === '' ? item : ` …${listUnmatched(dropped)},${item}`
      dropped = ''
    }
  }
  return cutMiddle(shortened, 3 * length)
}

function cutMiddle(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length / 2)}…${text.slice(-length / 2)}`
}

/** Returns the brackets of a text that have no partner in it. */
function listUnmatched(text: string): string {
  const rest = text.replace(/[^[\]{}]|\[\]|\{\}/g, '')
  return rest === text ? rest : listUnmatched(rest)
}
