// Opens a live page in Chromium, light, dark and narrow, and prints what it finds as JSON.
// Usage: NODE_PATH=… node page.mjs CHROMIUM URL PICTURE_PREFIX [TOKEN]
/* global PerformanceObserver */
import { createServer } from 'node:http';
import { createRequire } from 'node:module';

const [executablePath, url, pictures, token] = process.argv.slice(2);
const browser = await createRequire(import.meta.url)('playwright-core').chromium
  .launch({ executablePath });
const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
page.setDefaultTimeout(120_000);
const errors = [];
page.on('console', (line) => errors.push(line.text()));
page.on('pageerror', (error) => errors.push(error.message));
await page.addInitScript(() => {
  window.updates = [];
  new PerformanceObserver((list) => window.updates.push(...list.getEntries()))
    .observe({ type: 'measure' });
});
await page.goto(url);
if (token) {
  await page.fill('#token', token);
  await page.click('button');
}
await page.waitForSelector('#tiles .tile');
const found = await page.evaluate(async () => {
  while (window.updates.length < 10) await new Promise((go) => setTimeout(go, 100));
  return {
    first_update_ms: window.updates[0].startTime + window.updates[0].duration,
    first_paint_ms: performance.getEntriesByName('first-contentful-paint')[0]?.startTime,
    script_ms: window.updates.map((one) => Math.round(one.duration * 10) / 10),
    text: document.body.innerText,
    kept_out: [...document.querySelectorAll('#topology g.adversary')].map((one) => one.id),
    gone: [...document.querySelectorAll('#topology g.gone')].map((one) => one.id),
  };
});
found.address = page.url();
found.errors = [...errors];
for (const [name, colorScheme, width] of [['light', 'light', 1280], ['dark', 'dark', 1280],
  ['narrow', 'light', 380]]) {
  await page.emulateMedia({ colorScheme });
  await page.setViewportSize({ width, height: 900 });
  await page.screenshot({ path: `${pictures}-${name}.png`, fullPage: true });
}
found.narrow_width = await page.evaluate(() => document.documentElement.scrollWidth);
if (!token) {
  await page.reload();  // the tab still has the token of the link
  await page.waitForSelector('#tiles .tile');
}

// What a page of another origin gets done; the caller looks whether anything has changed.
const stranger = createServer((_, answer) => answer.end('another'));
await new Promise((go) => stranger.listen(0, '127.0.0.1', go));
await page.goto(`http://127.0.0.1:${stranger.address().port}`);
found.read_by_stranger = await page.evaluate((at) => Promise.all([
  ['members', {}], ['training', { method: 'DELETE' }],
  ['jobs', { method: 'POST', mode: 'no-cors', body: '{"task": "planted"}' }],
].map(([path, how]) => fetch(`${at}/api/v1/${path}`, how).then((got) => got.text(), () => ''))),
new URL(url).origin);
console.log(JSON.stringify(found));
await browser.close();
stranger.close();
