// Compiled, not run: the declarations accept each call, and reject wrong ones.
import {Agent, AgentError, seaDecrypt, seaEncrypt}
  from '../../../../deploy/javascript/starling-agent.mjs';

const me = await Agent.join('http://localhost:8080', {ticket: '', folder: 'state', byzantine: 1});
await me.learn('slow_query', 'add_index', 0.8);
export const action: string | undefined = me.best('slow_query', ['add_index'])?.action;
export const id: string = await me.remember('text', new Float32Array(384));
export const text: string = me.recall('door', 5, {authors: [me.id]})[0].text;
await me.graph('doors').put('code', await seaDecrypt(await seaEncrypt('1', 'key'), 'key'));
me.graph('doors').watch((field, value) => [field.length, value])();
export const first: AgentError | null = (await me.merge(await me.exportState())).firstRejection;
me.addEventListener('change', () => me.stats().connected);
// @ts-expect-error Joining needs a ticket.
await Agent.join('http://localhost:8080', {});
// @ts-expect-error A value is not an array.
await me.graph('doors').put('all', [1]);
