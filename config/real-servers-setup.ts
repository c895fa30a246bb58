// Our test files share processes, so one inline test would leave every later file without real sockets
// and threads. Unlike LIGHTCONE_REAL_SERVERS, this call does not reach the processes that tests start,
// which therefore have the default of users.

import { optOutCurrentFile } from '../src/front-ends/simulated/real-servers/opted-out-files.ts'

optOutCurrentFile()
