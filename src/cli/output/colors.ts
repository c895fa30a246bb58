import { styleText } from 'node:util'

/** Styles text if standard output supports colour, honouring NO_COLOR and FORCE_COLOR. */
export function colorize(
  colour: 'red' | 'green' | 'yellow' | 'dim' | 'bold',
  text: string,
): string {
  return styleText(colour, text, { stream: process.stdout })
}
