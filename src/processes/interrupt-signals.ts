/** The signals that stop a command gracefully: Ctrl-C, and that of CI and job schedulers. */
export const interruptSignals = ['SIGINT', 'SIGTERM'] as const
