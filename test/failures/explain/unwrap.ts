/** A numbered step: its mark, number, time, and all its lines. */
const step =
  /^( *?[ !◆] )( *\d+\. )( *[\d.]+ (?:µs|ms|s|min|h) {2})(.*(?:\n {9,}(?! |\d+\. ).*)*)/gm
/** The count of similar steps and the source line, which end the head of a step. */
const remarks = /(?: \(\d+ more (?:like it|with variations)[^()]*\))?(?: \([^()]+\.\w+:\d+\))?$/

/**
 * Prints a report as if its lines had no limit, so that a test does not depend on where they break.
 * Each step of the summary, the timeline and the commands is then on one line.
 */
export function unwrap(report: string): string {
  return report
    .replace(step, (_, mark, number, time, text) => {
      const prefix = mark + number + time
      return prefix + joinStep(text, prefix.length)
    })
    .replace(/\n {8,}(?! |(?:\d+\. +)?[\d.]+ (?:µs|ms|s) {2})/g, ' ')
}

function joinStep(text: string, indent: number): string {
  const [body = '', ...departure] = text
    .replaceAll(`\n${' '.repeat(indent + 4)}`, ' ')
    .split(/\n +(?=◆)/)
  const [head = '', ...details] = body.split(/\n +/)
  const isCall = /^\S+ (?:calls|sends|connects|is now connected|gets .*'s reply)|answered by/.test(
    head,
  )
  const isBody = /^(?:\$\w+=)?[{→]/.test(details[0] ?? '')
  const separator = isCall ? '; ' : ': '
  const joined = details.length === 0 ? '' : (isBody ? ' ' : separator) + details.join('; ')
  return [head.replace(remarks, (end) => joined + end), ...departure].join(' ')
}
