// Users commit saved failures, and the message of an error or a property may quote anything, such as
// a key in a URL. So a failure record has only the facts about its message that a replay needs.

import { hashText } from '../../simulator/kernel/text-hash.ts'
import { removeUrlPasswords } from '../../simulator/kernel/url-passwords.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import { endlessLoopErrorName, findSuiteProperty } from '../../simulator/trace/violation-text.ts'

export interface MessageSummary {
  /** Distinguishes two errors that one run can throw. Absent if the message is empty or unknown. */
  readonly messageDigest?: string
  /** Set if the run ends in an endless loop of promises. */
  readonly isEndlessLoop?: true
  /** If a conformance suite threw the error, the property that it names. */
  readonly suiteProperty?: string
}

export function summarizeMessage(message: string): MessageSummary {
  const suiteProperty = findSuiteProperty(message)
  return {
    ...(message !== '' && { messageDigest: digestMessage(message) }),
    ...(message.includes(endlessLoopErrorName) && { isEndlessLoop: true }),
    ...(suiteProperty !== undefined && { suiteProperty }),
  }
}

/** The names of stored files contain this digest, so it cannot change. */
export function digestMessage(message: string): string {
  return (hashText(removeUrlPasswords(message)) >>> 0).toString(16)
}

/** Returns a violation's message without the output of a program that it quotes. */
export function getOwnMessage({ message, quotedOutput = '' }: Violation): string {
  return message.replace(quotedOutput, '')
}
