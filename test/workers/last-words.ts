// A program without `main` whose worker prints just before its last answer. The answer arrives through shared memory
// while this thread computes, so the event loop has nothing left to wait for.

import { isMainThread, parallel } from "goroutine-kit/parallel";

const say = parallel(import.meta.url, (text: string) => {
  if (text !== "") console.error(text);
});

if (isMainThread) {
  for (let n = 0; n < 200; n++) await say("");
  const call = say("last words");
  for (const endMs = Date.now() + 100; Date.now() < endMs;);
  await call;
}
