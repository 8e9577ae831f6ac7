// `npm run docs:api`: writes docs/api.md from the doc comments of the main entry point.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../src/tools/root.ts";
import { referenceOf } from "./api/reference.ts";

writeFileSync(join(ROOT, "docs/api.md"), referenceOf(ROOT));
