// Follows the script of the report. The server draws; this puts what has changed in its place.
/* global addTip, workspace, TextDecoderStream, location, history, sessionStorage */
const byId = (id) => document.getElementById(id);
const tones = { t: "peer", k: "adversary", b: "adversary", g: "gone", c: "connected", f: "free" };
const scrolls = {};  // noted as they happen: asking would have the page laid out at once
let states = "";

function update(text) {
  const start = performance.now();
  const { states: latest, ...parts } = JSON.parse(text);
  states = latest ?? states;
  for (const [id, html] of Object.entries(parts)) {
    const place = byId(id);
    const scrolled = scrolls[id];
    place.innerHTML = html;
    if (scrolled) place.querySelector(".scroll")?.scrollTo(scrolled, 0);
    place.querySelectorAll("svg[data-points]").forEach(addTip);
  }
  for (const member of byId("topology").querySelectorAll("g[id]")) {
    const tone = tones[states[member.id.replace("member", "")]];
    if (tone) member.setAttribute("class", tone);
  }
  performance.measure("update", { start });
  performance.clearMeasures();
}

function say(words) {
  byId("line").textContent = words;
  document.body.classList.toggle("stale-page", words !== "live");
}

// The server's link has the token after #. The tab keeps it for a reload; the address does not.
function takeTokenFromLink() {
  const linked = /^#token=([!-~]+)$/.exec(location.hash)?.[1];
  if (linked) {
    byId("token").value = linked;
    history.replaceState(null, "", location.pathname + location.search);
  }
  try {
    if (linked) sessionStorage.setItem("token", linked);
    byId("token").value ||= sessionStorage.getItem("token") ?? "";
  } catch (why) {
    console.warn(why);  // the browser allows no storage
  }
  return Boolean(linked);
}

// Server-sent events, read by hand: an EventSource cannot show a token.
async function follow() {
  try {
    const headers = { Authorization: `Bearer ${byId("token").value.trim()}` };
    const answer = await fetch("api/v1/events", { headers });
    if (answer.status === 401 && typeof workspace === "function") return;  // it takes more tokens
    byId("door").hidden = answer.status !== 401;
    if (answer.status === 401) return say("needs its token");
    if (!answer.ok) throw new Error(answer.statusText);
    say("live");
    const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let rest = "", piece; !(piece = await reader.read()).done;) {
      const events = (rest + piece.value).split("\n\n");
      rest = events.pop();
      for (const event of events) if (event.startsWith("data: ")) update(event.slice(6));
    }
  } catch (why) {
    console.warn(why);
  }
  say("no connection");
  setTimeout(follow, 2000);
}

document.querySelector(".plots").addEventListener("scroll", ({ target }) => {
  scrolls[target.closest("[id]").id] = target.scrollLeft;
}, true);
byId("door").addEventListener("submit", (event) => {
  event.preventDefault();
  follow();
});
window.addEventListener("hashchange", () => {
  if (takeTokenFromLink() && !byId("door").hidden) follow();
});
takeTokenFromLink();
follow();
