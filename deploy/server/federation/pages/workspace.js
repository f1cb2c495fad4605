// The part of a hub's or a site's page that people work in. It follows page.js. The server draws
// each view, and the address after # says which.
/* global addTip, byId, say, partsPath, Blob, FormData, URL, URLSearchParams, crypto, location,
   clearTimeout */
const drawn = new WeakMap();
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

async function workspace() {
  const own = ++refreshes;
  clearTimeout(nextRefresh);
  try {
    if (!byId("token").value) throw Object.assign(new Error(), { reason: "no_token" });
    const page = await (await request(`${partsPath}?${location.hash.slice(1)}`)).json();
    if (own !== refreshes) return;
    byId("door").hidden = true;
    redraw(byId("heading"), page.title);
    show(page.parts);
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
    const body = JSON.stringify({ reason: row.querySelector("input")?.value });
    const answer = await (await request(dataset.post, { method: "POST", body })).json();
    workspace();
    return answer.message ?? answer.state;
  }
  const [name, parts] = dataset.pieces ? await download(dataset)
    : [dataset.file, [await (await request(dataset.from)).arrayBuffer()]];
  const href = URL.createObjectURL(new Blob(parts, { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  URL.revokeObjectURL(href);
  return "downloaded";
}

byId("workspace").addEventListener("click", async ({ target }) => {
  if (!target.dataset.post && !target.dataset.file) return;
  const output = target.parentElement.querySelector("output");
  output.textContent = await act(target).catch((error) => error.message);
});
byId("workspace").addEventListener("submit", (event) => {
  event.preventDefault();
  location.hash = new URLSearchParams([...new FormData(event.target)].filter(([, one]) => one));
});
byId("door").addEventListener("submit", workspace);
window.addEventListener("hashchange", workspace);
workspace();
