// The demo page. Its agent is `window.agent`, for trying calls in the console.
/* global localStorage, location, navigator */
import {Agent} from './starling-agent.mjs';

const TICKET_KEY = 'starling-ticket';
const element = (id) => document.getElementById(id);
const input = (form, name) => element(form).elements[name];
const showError = (error) => { element('error').textContent = error.message; };

function fillTable(id, rows) {
  element(id).replaceChildren();
  for (const cells of rows) {
    const row = element(id).insertRow();
    for (const text of cells) row.insertCell().textContent = text;
  }
}

function statusText({connected, problem}) {
  const {role, id} = window.agent;
  if (!role) return 'Working alone.';
  if (connected) return `Connected as ${role} ${id.slice(0, 8)}.`;
  return problem ? `Offline: ${problem}. Writes are kept in this browser.` : 'Connecting…';
}

function render() {
  const {agent} = window;
  if (!agent) return;
  const stats = agent.stats();
  element('status').textContent = statusText(stats);
  element('counts').textContent = `Agents: ${stats.agents}, patterns: ${stats.patterns}, ` +
    `memories: ${stats.memories}, fields: ${stats.fields}`;
  element('ticket-section').hidden = stats.connected > 0;
  const [state, node] = [input('learn', 'state').value, input('put', 'node').value];
  const query = element('query').value;
  try {
    const best = state && agent.best(state);
    element('best').textContent = best
      ? `Best action: ${best.action} (value ${best.value.toPrecision(3)}, authors: ${best.authors})`
      : 'No action is known for this state.';
    fillTable('fields', Object.entries(node ? agent.graph(node).get() : {})
      .map(([field, value]) => [field, JSON.stringify(value)]));
    fillTable('found', (/[\p{L}\p{N}]/u.test(query) ? agent.recall(query) : [])
      .map(({text, cosine, author}) => [text, cosine.toFixed(3), author.slice(0, 8)]));
  } catch (error) {
    showError(error);
  }
}

async function start(ticket) {
  const options = {folder: 'demo', onWarning: showError};
  if (ticket) await (await Agent.open({ticket})).close();  // A bad ticket changes nothing.
  const previous = window.agent;
  window.agent = null;
  await previous?.close();
  window.agent = await (ticket ? Agent.join(new URL('..', location.href).href, {...options, ticket})
    : Agent.open(options));
  if (ticket) localStorage.setItem(TICKET_KEY, ticket);
  window.agent.addEventListener('change', render);
  render();
}

function onSubmit(form, action) {
  element(form).addEventListener('submit', (event) => {
    event.preventDefault();
    element('error').textContent = '';
    action((name) => input(form, name).value).catch(showError);
  });
}

onSubmit('join', async (value) => {
  await start(value('ticket'));
  element('join').reset();
});
onSubmit('learn', async (value) =>
  window.agent.learn(value('state'), value('choice'), Number(value('reward'))));
onSubmit('remember', async (value) => {
  const text = value('text');
  element('remember').reset();
  await window.agent.remember(text).catch((error) => {
    input('remember', 'text').value = text;
    throw error;
  });
});
onSubmit('put', async (value) =>
  window.agent.graph(value('node')).put(value('field'), value('value') || null));
document.addEventListener('input', render);

navigator.serviceWorker?.register('offline.js').catch(showError);
start(localStorage.getItem(TICKET_KEY)).catch((error) => {
  element('status').textContent = 'The agent could not start.';
  showError(error);
});
