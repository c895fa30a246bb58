// <answer>
/** What the leader first sends n3 to catch it up: 'entries' of the log, or a 'snapshot'. */
export const sent = 'snapshot'
/** Whether, at the end, the leader's log still begins with the first entry. */
export const isWhole = false
// </answer>
