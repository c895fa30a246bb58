import { type ComponentChildren, h, type JSX } from 'preact'

/** A longer word, such as the path of a field, may not fit on a line. In characters. */
const unbrokenLengthMax = 24

/** Text that an ellipsis cuts only between its words. */
export function WholeWords({ text }: { text: string }): JSX.Element {
  return (
    <>
      {text.split(/(\s+)/).map((part, index) =>
        index % 2 === 1 ? (
          part
        ) : (
          <span key={index} class="word">
            {addBreaks(part)}
          </span>
        ),
      )}
    </>
  )
}

/** Lets a long path or call wrap after its punctuation, instead of inside a name. */
export function addBreaks(text: string): ComponentChildren {
  const words = text.split(/(?<=\s)(?=\S)/)
  const isLong = (word: string) => word.trim().length > unbrokenLengthMax
  if (!words.some(isLong)) return text
  return words.flatMap((word) =>
    isLong(word)
      ? word.split(/(?<=[.,:/(_])(?=[a-z"])/i).flatMap((part) => [part, h('wbr', null)])
      : word,
  )
}
