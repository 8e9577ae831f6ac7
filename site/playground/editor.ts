/** The editor of the playground: CodeMirror, with the site's colours. */

import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { typescriptLanguage } from "@codemirror/lang-javascript";
import {
  bracketMatching,
  HighlightStyle,
  indentOnInput,
  syntaxHighlighting,
} from "@codemirror/language";
import { setDiagnostics } from "@codemirror/lint";
import { EditorState, type Extension } from "@codemirror/state";
import { EditorView, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";

const COLOURS = HighlightStyle.define([
  { tag: tags.comment, class: "hljs-comment" },
  { tag: tags.keyword, class: "hljs-keyword" },
  { tag: [tags.string, tags.regexp], class: "hljs-string" },
  { tag: [tags.number, tags.bool, tags.null], class: "hljs-number" },
]);

export class Editor {
  readonly #view: EditorView;
  readonly #extensions: Extension;

  /** Replaces the content of `parent`. */
  constructor(parent: HTMLElement, on: { typed: () => void; run: () => void }) {
    const run = (): boolean => {
      on.run();
      return true;
    };
    this.#extensions = [
      typescriptLanguage,
      syntaxHighlighting(COLOURS),
      lineNumbers(),
      EditorView.lineWrapping,
      history(),
      indentOnInput(),
      bracketMatching(),
      keymap.of([{ key: "Mod-Enter", run }, indentWithTab, ...defaultKeymap, ...historyKeymap]),
      EditorView.contentAttributes.of({
        id: "code",
        tabindex: "0",
        "aria-label": "The program, in TypeScript",
        "aria-describedby": "keys",
      }),
      EditorView.updateListener.of(({ docChanged }) => {
        if (docChanged) on.typed();
      }),
    ];
    parent.replaceChildren();
    this.#view = new EditorView({ parent, extensions: this.#extensions });
  }

  get text(): string {
    return this.#view.state.doc.toString();
  }

  /** Starts afresh, so that undo cannot bring back shared code that the reader never ran. */
  load(text: string): void {
    this.#view.setState(EditorState.create({ doc: text, extensions: this.#extensions }));
  }

  /**
   * Underlines the lines with these numbers, counted from 1. A missing bracket is noticed only after
   * the end of the program, so the last line with any text stands for all that follow.
   */
  mark(message: string, numbers: readonly number[]): void {
    const { state } = this.#view;
    const last = state.doc.lineAt(this.text.trimEnd().length).number;
    const lines = numbers.filter((n) => n >= 1).map((n) => state.doc.line(Math.min(n, last)));
    const marks = lines.map(({ to, text }) => ({
      from: to - text.trimStart().length,
      to,
      message,
      severity: "error" as const,
    }));
    this.#view.dispatch(setDiagnostics(state, marks));
  }
}
