// The Go and Python programs of every example print their recorded output.

import { testRecordedOutput } from "./recorded-output.ts";

testRecordedOutput("go", "py");
