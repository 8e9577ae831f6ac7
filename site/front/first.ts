// The program on the home page: it asks two servers and uses the first answer.

import { after, chan, go, main, recv, select, sleep } from "goroutine-kit";

main(async () => {
  // Room for both, so the loser can end too.
  const answers = chan<string>(2);
  async function ask(who: string, ms: number) {
    await sleep(ms);
    await answers.send(who);
  }
  go(ask, "near", 20);
  go(ask, "far", 900);

  const first = await select({
    answer: recv(answers),
    late: recv(after(500)),
  });
  if (first.case === "answer") {
    console.log(first.value, "was first");
  } else {
    console.log("too late");
  }
});
