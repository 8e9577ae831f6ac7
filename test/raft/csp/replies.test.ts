// The replies to the callers of a node. Each caller gets one answer or error.

import { describe, expect, it } from "vitest";
import { Replies } from "../../../src/raft/csp/reply.ts";

describe("the replies of a node", () => {
  it("give the caller the first answer only", async () => {
    const reply = new Replies().open<number>(undefined);
    expect(reply.isOver).toBe(false);
    reply.answer(1);
    reply.answer(2);
    reply.refuse(new RangeError("too late"));
    expect(reply.isOver).toBe(true);
    expect(await reply.promise).toBe(1);
  });

  it("are over once the caller has cancelled, even before the request", async () => {
    const replies = new Replies();
    const controller = new AbortController();
    const waiting = replies.open(controller.signal);
    controller.abort(new RangeError("enough"));
    const late = replies.open(controller.signal);
    for (const reply of [waiting, late]) {
      expect(reply.isOver).toBe(true);
      await expect(reply.promise).rejects.toThrow("enough");
    }
    const wrong = replies.open({} as AbortSignal);
    await expect(wrong.promise).rejects.toThrow(TypeError);
  });

  it("are refused when the node ends, unless they were answered", async () => {
    const replies = new Replies();
    const [answered, one, other] = [
      replies.open(undefined),
      replies.open(undefined),
      replies.open(undefined),
    ];
    answered.answer("in time");
    replies.refuse(() => new RangeError("the end"));
    expect(await answered.promise).toBe("in time");
    const errors = await Promise.all(
      [one, other].map(({ promise }) => promise.catch((error) => error)),
    );
    expect(errors).toEqual([new RangeError("the end"), new RangeError("the end")]);
    expect(errors[0] === errors[1]).toBe(false);
  });
});
