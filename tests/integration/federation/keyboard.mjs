// Works in the page of a hub or a site with the keyboard alone, and prints what it saw.
// Usage: NODE_PATH=… node keyboard.mjs CHROMIUM URL TOKEN STEPS_AS_JSON
/* global document */
import { createRequire } from 'node:module';

const [executablePath, url, token, steps] = process.argv.slice(2);
const browser = await createRequire(import.meta.url)('playwright-core').chromium
  .launch({ executablePath });
const page = await browser.newPage({ ignoreHTTPSErrors: true });
page.setDefaultTimeout(60_000);
const seen = { errors: [], views: [] };
page.on('pageerror', (error) => seen.errors.push(error.message));
const focused = () => page.evaluate(
  () => document.activeElement.ariaLabel ?? document.activeElement.textContent);
const actions = {
  type: (text) => page.keyboard.type(text),
  press: (key) => page.keyboard.press(key),
  see: (text) => page.getByText(text).first().waitFor(),
  miss: (text) => page.getByText(text).first().waitFor({ state: 'detached' }),
  refresh: () => page.waitForResponse((response) => response.url().includes('/page?')),
  async tab(name) {
    for (let left = 200; await focused() !== name; --left) {
      if (left === 0) throw new Error(`Tab does not reach ${name}`);
      await page.keyboard.press('Tab');
    }
  },
  async save(path) {
    const [file] = await Promise.all([page.waitForEvent('download'), page.keyboard.press('Enter')]);
    await file.saveAs(path);
  },
  async look(path) {
    await page.screenshot({ path, fullPage: true });
    if (await page.locator('u').count() > 0) seen.errors.push('a text has become markup');
    seen.views.push([await page.innerText('main'), await page.locator('svg .line').count()]);
  },
};
await page.goto(url);
await page.locator('#token:focus').waitFor();
await page.keyboard.insertText(token);
await page.keyboard.press('Enter');
for (const [action, argument] of JSON.parse(steps)) await actions[action](argument);
console.log(JSON.stringify(seen));
await browser.close();
