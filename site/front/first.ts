// The program on the home page: it writes rows in batches of three, or after 200 ms.

import { after, chan, go, main, recv, select, sleep } from "goroutine-kit";

main(async () => {
  const rows = chan<string>();
  go(async () => {
    for (const row of "abcd") await rows.send(row);
    await sleep(1000);
    await rows.send("e");
    rows.close();
  });

  for await (const first of rows) {
    const batch = [first];
    const timeout = after(200);
    while (batch.length < 3) {
      const event = await select({
        row: recv(rows),
        late: recv(timeout),
      });
      if (event.case === "late" || !event.ok) break;
      batch.push(event.value);
    }
    console.log("write", ...batch);
  }
});
