// The Go and Python programs of every example print their recorded output.

import { preferCurrentGo, testRecordedOutput } from "./recorded-output.ts";

preferCurrentGo();
testRecordedOutput("go", "py");
