/**
 * The status page of a node, as a single document without external resources. It requests /status every
 * second and follows /watch. Data from the store is only inserted as text, never as HTML.
 */

export const statusPage = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<link rel="icon" href="data:,">
<title>Raft cluster</title>
<style>
  :root {
    color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif;
    --page: light-dark(#f6f7f9, #14171c); --card: light-dark(#fff, #1d2129); --line: light-dark(#dfe3e8, #333a45);
    --text: light-dark(#1b2028, #e8ebf0); --soft: light-dark(#5a6472, #a3adbb); --good: light-dark(#0a6b2d, #6fdc8c);
    --bad: light-dark(#a8071a, #ff8389); --bar: light-dark(#2563eb, #6ea0ff); --pending: light-dark(#a9c3fb, #35538f);
  }
  * { box-sizing: border-box; }
  body { margin: 0; background: var(--page); color: var(--text); }
  main { max-width: 68rem; margin: 0 auto; padding: 1.5rem 1rem 3rem; display: grid; gap: 1rem; grid-template-columns: minmax(0, 1fr) minmax(0, 1fr); }
  header, #nodes { grid-column: 1 / -1; }
  h1 { font-size: 1.35rem; margin: 0; overflow-wrap: anywhere; }
  h2 { font-size: 1rem; margin: 0 0 .6rem; }
  section { background: var(--card); border: 1px solid var(--line); border-radius: .6rem; padding: 1rem; }
  .soft { color: var(--soft); }
  .good { color: var(--good); } .bad { color: var(--bad); }
  .node { display: grid; grid-template-columns: 9rem minmax(0, 1fr) 12rem; gap: .25rem 1rem; align-items: center; padding: .55rem 0; border-top: 1px solid var(--line); }
  .node b { font-weight: 600; }
  .node small { display: block; overflow-wrap: anywhere; }
  .track { height: .8rem; border-radius: .4rem; background: light-dark(#e9ecf1, #2a303a); overflow: hidden; display: flex; }
  .track i { background: var(--bar); } .track i + i { background: var(--pending); }
  .figures { text-align: right; font-variant-numeric: tabular-nums; }
  form { display: grid; gap: .5rem; }
  label { display: grid; gap: .15rem; }
  input, textarea, button { font: inherit; color: inherit; background: var(--page); border: 1px solid var(--line); border-radius: .4rem; padding: .4rem .6rem; width: 100%; }
  textarea { min-height: 4.2rem; resize: vertical; }
  .buttons { display: flex; gap: .5rem; }
  button { cursor: pointer; } button:first-child { background: light-dark(#2563eb, #2f5fc4); border-color: transparent; color: #fff; }
  output { min-height: 1.5em; overflow-wrap: anywhere; white-space: pre-wrap; max-height: 12rem; overflow: auto; }
  ol { list-style: none; margin: 0; padding: 0; max-height: 17rem; overflow: auto; }
  li { border-top: 1px solid var(--line); padding: .3rem 0; display: flex; gap: .75rem; }
  li span:nth-child(2) { flex: 1; overflow-wrap: anywhere; }
  pre { margin: 0; overflow-x: auto; font-size: .85rem; line-height: 1.7; }
  @media (max-width: 44rem) {
    main { grid-template-columns: minmax(0, 1fr); }
    .node { grid-template-columns: minmax(0, 1fr) auto; }
    .node .track { grid-column: 1 / -1; grid-row: 2; }
  }
</style>
<main>
  <header><h1 id="title">Raft cluster</h1><div id="state" role="status">loading ...</div></header>
  <section id="nodes"><h2>Nodes</h2><div id="list"></div><small id="scale" class="soft"></small></section>
  <section><h2>A key</h2>
    <form id="form">
      <label>Key <input id="key" required maxlength="1024" autocomplete="off" autocapitalize="none" value="greeting"></label>
      <label>Value <textarea id="value">hello</textarea></label>
      <div class="buttons"><button value="PUT">Set</button><button value="GET">Get</button><button value="DELETE">Delete</button></div>
      <output id="answer" role="status" class="soft"></output>
    </form>
  </section>
  <section><h2>Changes</h2><ol id="changes"><li class="soft">none since this page was opened</li></ol></section>
  <section style="grid-column: 1 / -1"><h2>From a terminal</h2><pre id="commands"></pre>
    <small class="soft">As JSON: <a href="/status">/status</a>, <a href="/kv">/kv</a>. For Prometheus: <a href="/metrics">/metrics</a>.</small></section>
</main>
<script>
  const byId = (id) => document.getElementById(id);
  const make = (tag, text, kind) => {
    const element = document.createElement(tag);
    element.textContent = text;
    if (kind) element.className = kind;
    return element;
  };
  const say = (id, text, kind) => {
    byId(id).textContent = text;
    byId(id).className = kind;
  };
  const whole = (n) => n.toLocaleString("en");
  const roles = { leader: "leader", follower: "follower", candidate: "candidate", preCandidate: "no leader" };

  const nodeRow = ({ node, kind, address, report }, end, entries) => {
    const row = make("div", "", "node");
    const name = make("div", "");
    name.append(make("b", "Node " + node + " "));
    const role = report === null ? "not connected" : kind === "learner" ? "learner" : roles[report.role];
    name.append(make("span", role, report === null ? "bad" : report.role === "leader" ? "good" : "soft"));
    name.append(make("small", address || "address unknown", "soft"));
    const track = make("div", "", "track");
    const figures = make("div", "", "figures");
    if (report !== null) {
      const share = (index) => Math.max(0, 100 * (1 - (end - index) / entries));
      const bars = [share(report.appliedIndex), share(report.lastIndex) - share(report.appliedIndex)];
      for (const width of bars) track.append(Object.assign(make("i", ""), { style: "width:" + width + "%" }));
      figures.append(whole(report.appliedIndex) + " applied");
      const behind = end - report.lastIndex;
      figures.append(make("small", behind > 0 ? whole(behind) + " behind" : "up to date", "soft"));
    }
    row.append(name, track, figures);
    return row;
  };

  let commandsFor = "";
  const showCommands = (token) => {
    const option = token ? '-H "Authorization: Bearer $RAFT_TOKEN" ' : "";
    const { origin } = location;
    const text = ["-X PUT --data hello " + origin + "/kv/greeting", origin + "/kv/greeting", "-N " + origin + "/watch"]
      .map((rest) => "curl " + option + rest).join("\\n");
    if (text !== commandsFor) byId("commands").textContent = commandsFor = text;
  };

  const show = (s) => {
    byId("title").textContent = document.title = "Raft cluster " + s.cluster;
    const up = s.members.filter(({ report }) => report !== null).length;
    const reached = up + " of " + s.members.length + " nodes reached from node " + s.id;
    const used = whole(s.keys) + " keys, " + (s.bytes / 2 ** 20).toFixed(1) + " of " + whole(Math.round(s.maxBytes / 2 ** 20)) + " MiB";
    if (s.leader === null) say("state", "There is no known leader. " + reached + ".", "bad");
    else say("state", "Node " + s.leader + " is the leader of term " + whole(s.term) + ". " + reached + ". " + used + ".", "good");
    const reports = s.members.flatMap(({ report }) => (report === null ? [] : [report]));
    const end = Math.max(1, ...reports.map(({ lastIndex }) => lastIndex));
    const behind = Math.max(0, ...reports.map(({ appliedIndex }) => end - appliedIndex));
    const entries = Math.min(end, 10 ** Math.max(2, Math.ceil(Math.log10(2 * behind + 1))));
    byId("list").replaceChildren(...s.members.map((member) => nodeRow(member, end, entries)));
    byId("scale").textContent = "Each bar shows the last " + whole(entries) + " entries of the log. Entries that are not applied yet are lighter.";
    showCommands(s.token === "needed");
  };
  const ask = async () => {
    try {
      const response = await fetch("/status");
      const body = await response.json();
      if (response.ok) show(body);
      else say("state", body.message, "bad");
    } catch {
      say("state", "The node does not answer.", "bad");
    }
    setTimeout(ask, 1000);
  };
  ask();

  byId("form").addEventListener("submit", async (event) => {
    event.preventDefault();
    const method = event.submitter.value;
    try {
      const body = method === "PUT" ? byId("value").value : undefined;
      const response = await fetch("/kv/" + encodeURIComponent(byId("key").value), { method, body });
      if (method === "GET" && response.ok) {
        byId("value").value = await response.text();
        say("answer", "at version " + response.headers.get("etag").slice(1, -1), "soft");
        return;
      }
      const answer = await response.json();
      const done = method === "PUT" ? "set, version " + answer.version : answer.former ? "deleted" : "there was no such key";
      say("answer", response.ok ? done : answer.message, response.ok ? "good" : "bad");
    } catch {
      say("answer", "the node does not answer", "bad");
    }
  });

  let seen = 0;
  const note = (event) => {
    const { key, value, base64, version } = JSON.parse(event.data);
    const row = make("li", "");
    const text = event.type === "delete" ? "deleted" : value === undefined ? base64 + " (base64)" : value;
    row.append(make("b", key), make("span", text.length > 200 ? text.slice(0, 200) + " ..." : text), make("span", whole(version), "soft"));
    if (seen++ === 0) byId("changes").replaceChildren();
    byId("changes").prepend(row);
    if (seen > 100) byId("changes").lastChild.remove();
  };
  (function watch() {
    const changes = new EventSource("/watch");
    changes.addEventListener("set", note);
    changes.addEventListener("delete", note);
    // A browser does not reconnect after a refusal.
    changes.addEventListener("error", () => changes.readyState === EventSource.CLOSED && setTimeout(watch, 1000));
  })();
</script>
</html>
`;
