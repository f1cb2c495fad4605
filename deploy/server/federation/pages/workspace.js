// The part of a hub's or a site's page that people work in. It follows page.js. The server draws
// each view, and the address after # says which.
/* global addTip, byId, say, partsPath, Blob, FormData, URL, URLSearchParams, crypto, location,
   clearTimeout */
const drawn = new WeakMap();
const cards = new WeakMap(); // what a site has said of each request, by its element
const busy = new WeakSet(); // rows of controls that wait for an answer
let refreshes = 0;
let nextRefresh;
let shownView = "";

async function request(path, options = {}) {
  const headers = { Authorization: `Bearer ${byId("token").value.trim()}` };
  const answer = await fetch(path, { ...options, headers });
  if (answer.ok) return answer;
  const { message, error } = await answer.json();
  throw Object.assign(new Error(message), { reason: error });
}

function redraw(place, html) {
  if (drawn.get(place) === html) return;
  drawn.set(place, html);
  const before = place.querySelectorAll("[id]");
  const focused = document.activeElement;
  place.innerHTML = html;
  for (const old of before) {
    const now = byId(old.id);
    for (const name of ["value", "checked", "open"]) if (now && name in old) now[name] = old[name];
    if (old === focused) now?.focus({ preventScroll: true });
  }
  place.querySelectorAll("svg[data-points]").forEach(addTip);
}

function show(parts) {
  const all = byId("workspace");
  const ids = parts.map(([id]) => `part-${id}`);
  const isOtherView = shownView !== location.hash;
  const focused = document.activeElement.id;
  shownView = location.hash;
  for (const place of [...all.children]) if (isOtherView || !ids.includes(place.id)) place.remove();
  ids.forEach((id, index) => {
    if (!byId(id)) {
      all.insertBefore(Object.assign(document.createElement("div"), { id }),
        all.children[index] ?? null);
    }
    redraw(byId(id), parts[index][1]);
  });
  if (isOtherView) (byId(focused) ?? all.querySelector("a, input"))?.focus();
}

function outcome(card, decisions) {
  const texts = card.runs.map((run) => decisions[run]);
  if (texts.every(Boolean) && texts[0] !== card.earlier) {
    const kinds = new Map(texts.map((text) => [text.split(" ")[0], text]));
    return `This request was ${[...kinds.values()].join("; in part ")}`;
  }
  return "This request has changed or ended. What still waits has a new card below.";
}

// A card is drawn once and keeps its place, so that a click meets what was read.
function showRequests(requests, decisions) {
  const list = byId("part-requests");
  const waiting = new Map(requests.map((card) => [card.seen, card]));
  const shown = new Set([...list.children].map((place) => cards.get(place).seen));
  for (const card of requests.filter(({ seen }) => !shown.has(seen))) {
    list.insertAdjacentHTML("beforeend", card.html);
    cards.set(list.lastElementChild, { ...card, earlier: decisions[card.runs[0]] });
  }
  for (const place of list.children) {
    const card = cards.get(place);
    const waits = waiting.has(card.seen);
    for (const control of place.querySelectorAll("button, input")) control.disabled = !waits;
    const line = place.querySelector(".decision");
    const text = waits ? "" : outcome(card, decisions);
    if (line.textContent !== text) line.textContent = text;
  }
}

// Scrolls so that the card or control under the pointer stays there, whatever `draw` adds above.
function holdingStill(draw) {
  const all = byId("workspace");
  const held = all.querySelector(".request:hover, details:hover");
  const top = () => (held.isConnected ? held : byId(held.id))?.getBoundingClientRect().top;
  const before = held && top();
  draw();
  if (!held) return;
  window.scrollBy(0, (top() ?? before) - before);
  const missing = before - (top() ?? before); // the page cannot scroll above its start
  if (missing >= 1) all.style.paddingTop = `${(parseFloat(all.style.paddingTop) || 0) + missing}px`;
}

async function workspace() {
  const own = ++refreshes;
  clearTimeout(nextRefresh);
  try {
    if (!byId("token").value) throw Object.assign(new Error(), { reason: "no_token" });
    const page = await (await request(`${partsPath}?${location.hash.slice(1)}`)).json();
    if (own !== refreshes) return;
    byId("door").hidden = true;
    redraw(byId("heading"), page.title);
    holdingStill(() => {
      show(page.parts);
      if (page.requests) showRequests(page.requests, page.decisions);
    });
    say("live");
  } catch (error) {
    if (own !== refreshes) return;
    if (error.reason) show([]);
    if (["no_token", "not_a_member"].includes(error.reason)) {
      byId("door").hidden = false;
      byId("token").focus();
      return say(error.message || "needs your token");
    }
    if (error.reason) show([["back", '<p><a href="#">Back to all runs</a></p>']]);
    say(error.reason ? error.message : "no connection");
  }
  nextRefresh = setTimeout(workspace, 2000);
}

async function download({ file, pieces }) {
  const parts = [];
  for (const hash of JSON.parse(pieces)) {
    parts.push(await (await request(`api/v1/federation/content/${hash}`)).arrayBuffer());
    const digest = [...new Uint8Array(await crypto.subtle.digest("SHA-256", parts.at(-1)))];
    if (digest.map((byte) => byte.toString(16).padStart(2, "0")).join("") !== hash) {
      throw new Error("the hub's file is not the one that was signed");
    }
  }
  return [file, parts];
}

async function act({ dataset, parentElement: row }) {
  if (dataset.post) {
    const { seen, overrule } = cards.get(row.closest(".request")) ?? {};
    const body = JSON.stringify({ reason: row.querySelector("input")?.value, seen, overrule });
    const answer = await (await request(dataset.post, { method: "POST", body })
      .finally(() => { workspace(); })).json();
    return answer.message ?? answer.state;
  }
  const [name, parts] = dataset.pieces ? await download(dataset)
    : [dataset.file, [await (await request(dataset.from)).arrayBuffer()]];
  const href = URL.createObjectURL(new Blob(parts, { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  URL.revokeObjectURL(href);
  return "downloaded";
}

byId("workspace").addEventListener("click", async ({ target, detail: clicks }) => {
  const row = target.parentElement;
  if ((!target.dataset.post && !target.dataset.file) || clicks > 1 || busy.has(row)) return;
  const output = row.querySelector("output");
  if (target.dataset.post) busy.add(row);
  const text = await act(target).catch((error) => error.message);
  busy.delete(row);
  holdingStill(() => { output.textContent = text; });
});
byId("workspace").addEventListener("submit", (event) => {
  event.preventDefault();
  location.hash = new URLSearchParams([...new FormData(event.target)].filter(([, one]) => one));
});
byId("door").addEventListener("submit", workspace);
window.addEventListener("hashchange", workspace);
workspace();
