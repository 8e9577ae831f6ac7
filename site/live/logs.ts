/** The logs of a cluster as a table: a row for each node, a column for each index. */

import { html } from "../browser/dom.ts";
import { EVERYONE } from "./actions.ts";
import type { History } from "./history.ts";
import type { Moment } from "./recording.ts";

const MIN_COLUMNS = 6;

export class Logs {
  readonly element: HTMLElement;
  readonly #history: History;
  #drawn = "";
  #columns = MIN_COLUMNS;

  constructor(history: History, name: string) {
    this.#history = history;
    const label = `Logs of the cluster with ${name}`;
    this.element = html("div", { class: "log", role: "region", tabindex: 0, "aria-label": label });
  }

  draw(ms: number): void {
    const moments = EVERYONE.map((node) => this.#history.at(node, ms));
    const content = JSON.stringify(moments.map((each) => [each?.role, each?.commit, each?.log]));
    if (content === this.#drawn) return;
    this.#drawn = content;

    const columns = Math.max(MIN_COLUMNS, ...moments.map((each) => each?.log.length ?? 0));
    const indexes = Array.from({ length: columns }, (_, i) => i + 1);
    const heads = ["Index", ...indexes].map((text) => html("th", { scope: "col" }, `${text}`));
    const rows = moments.map((moment, i) =>
      html(
        "tr",
        { "data-role": moment?.role ?? "follower" },
        html("th", { scope: "row" }, `Node ${i + 1}`),
        ...indexes.map((index) => cellOf(moment, index)),
      ),
    );
    this.element.replaceChildren(html("table", {}, html("tr", {}, ...heads), ...rows));
    if (columns > this.#columns) this.element.scrollLeft = this.element.scrollWidth;
    this.#columns = columns;
  }
}

function cellOf(moment: Moment | undefined, index: number): HTMLElement {
  const entry = moment?.log[index - 1];
  if (moment === undefined || entry === undefined) return html("td");
  const state = index <= moment.commit ? "committed" : "uncommitted";
  const title = `Index ${index}, term ${entry.term}, ${state}`;
  return html("td", { class: state, title }, html("b", {}, entry.text || "·"), ` t${entry.term}`);
}
