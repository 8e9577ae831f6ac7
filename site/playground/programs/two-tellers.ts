// Two tellers share one account.
// Each logs a payment before it
// subtracts it from the balance.
// The right result is 20.

import { chan, go, main, WaitGroup } from "goroutine-kit";

main(async () => {
  let balance = 100;
  const log = chan<string>();
  const tellers = new WaitGroup();

  async function pay(amount: number) {
    const seen = balance;
    await log.send(`pay ${amount}`);
    balance = seen - amount;
  }

  tellers.go(async function ann() {
    await pay(30);
  });
  tellers.go(async function ben() {
    await pay(50);
  });
  go(async function writer() {
    for await (const _ of log);
  });

  await tellers.wait();
  log.close();
  console.log(`balance ${balance}`);
});
