// Opens the page of a hub or a site, waits for a text, presses a button, and prints what it saw.
// Usage: NODE_PATH=… node page.mjs CHROMIUM URL TOKEN PICTURE TEXT [BUTTON [REASON]]
import { createRequire } from 'node:module';

const [executablePath, url, token, path, awaited, button, reason] = process.argv.slice(2);
const browser = await createRequire(import.meta.url)('playwright-core').chromium
  .launch({ executablePath });
const page = await browser.newPage({ ignoreHTTPSErrors: true });
page.setDefaultTimeout(120_000);
const errors = [];
page.on('pageerror', (error) => errors.push(error.message));
await page.goto(url);
await page.fill('#token', token);
await page.click('#door button');
await page.getByText(awaited).waitFor();
await page.screenshot({ path, fullPage: true });
const found = { errors, text: await page.innerText('main'), injected: await page.locator('u').count() };
if (reason) await page.getByLabel('Reason').first().fill(reason);
if (button) {
  await page.getByRole('button', { name: button }).click();
  await page.getByText('This request was').waitFor();
}
console.log(JSON.stringify(found));
await browser.close();
