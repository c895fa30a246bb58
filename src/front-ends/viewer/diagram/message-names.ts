import {
  formatAllJsonAsMessages,
  kindFields,
} from '../../../failures/explain/timeline/payload-text.ts'
import { formatMessageOrData } from '../../../simulator/trace/message-text.ts'
import { cutAtWord } from './paint/labels.ts'

/** In characters. */
const nameLengthMax = 28
/** Enough for the fields that name a message. */
const textLengthMax = 2_000

/** The operations of a history are named by `f`. */
const kindField = new RegExp(`[{,] ?"?(?:type|f|${kindFields.join('|')})"?: ?"([\\w.:-]+)"`)

/** Returns the label of a message's arrow. */
export function getMessageName(message: { readonly type: string }): string {
  const isNamed = message.type !== 'DATA' && message.type !== 'message'
  return isNamed ? message.type : extractName(formatMessageOrData(message, textLengthMax))
}

/**
 * Leaves the payload out of a message's text: `vote`, `POST /put` or `charge()`. Data without a name
 * is shown as in the list of steps if it is short, and otherwise gives an empty name.
 */
export function extractName(text: string): string {
  const [, head, delimiter] = /^`?(.*?)(\(|(?:^| )[{['"]|`|$)/s.exec(text)!
  if (head !== '')
    return cutAtWord(
      delimiter === '(' && !head!.endsWith(' ') ? `${head}()` : head!.trim(),
      nameLengthMax,
    )
  const parsed = formatAllJsonAsMessages(text)
  return (
    kindField.exec(removeNestedValues(parsed))?.[1] ??
    (parsed.length <= nameLengthMax ? parsed : '')
  )
}

function removeNestedValues(text: string): string {
  const flatter = text.replace(/(?<=[:,[] ?)(?:\{[^{}[\]]*\}|\[[^{}[\]]*\])/g, '')
  return flatter === text ? text : removeNestedValues(flatter)
}
