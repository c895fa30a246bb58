import { styleText } from 'node:util'

/** Text in a colour, where standard output wants one: what it is, NO_COLOR and FORCE_COLOR tell. */
export function paint(colour: 'red' | 'green' | 'yellow' | 'dim' | 'bold', text: string): string {
  return styleText(colour, text, { stream: process.stdout })
}
