// Go's programs of test/chan and tests of runtime/chan_test.go, by name. Those that need their own process are in
// process.long.test.ts, and the program that must not compile is in perm.long.test.ts.

import { cases } from "./cases.ts";
import { conform } from "./kinds.ts";

conform(cases);
