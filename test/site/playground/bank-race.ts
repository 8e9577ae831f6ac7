/** A race across an await that is not an operation of the library. Node always prints -60. */
export const BANK_RACE = `import { main, WaitGroup } from "goroutine-kit";
main(async () => {
  let balance = 100;
  async function withdraw() {
    if (balance < 80) return;
    await Promise.resolve();
    balance -= 80;
  }
  const customers = new WaitGroup();
  customers.go(withdraw);
  customers.go(withdraw);
  await customers.wait();
  console.log(balance);
});`;
