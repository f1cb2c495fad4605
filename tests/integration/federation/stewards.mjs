// Two stewards at one site's page, with the mouse. Two requests wait, and SUBMIT adds a third.
// Usage: NODE_PATH=… node stewards.mjs CHROMIUM URL TOKEN TOKEN PICTURE SUBMIT…
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';

const [executablePath, url, annas, bens, path, program, ...words] = process.argv.slice(2);
const browser = await createRequire(import.meta.url)('playwright-core').chromium
  .launch({ executablePath });
const seen = { errors: [] };
const card = (page, index) => page.locator('.request').nth(index);
const button = (page, index, name) => card(page, index).getByRole('button', { name });

async function signIn(token) {
  const page = await browser.newPage({ viewport: { width: 1100, height: 2400 } });
  page.setDefaultTimeout(120_000);
  page.on('pageerror', (error) => seen.errors.push(error.message));
  await page.goto(url);
  await page.fill('#token', token);
  await page.click('#door button');
  await card(page, 1).waitFor();
  return page;
}

const anna = await signIn(annas);
const ben = await signIn(bens);

// A double click, and a slow one whose second click comes after the page has changed
await button(anna, 0, 'Approve').scrollIntoViewIfNeeded();
const first = await button(anna, 0, 'Approve').boundingBox();
await anna.mouse.dblclick(first.x + 9, first.y + 9);
await card(anna, 0).getByText('This request was approved').waitFor();
await anna.mouse.click(first.x + 9, first.y + 9);
seen.decided = [first, await button(anna, 0, 'Approve').boundingBox()];

await button(anna, 1, 'Approve').hover();
const second = await button(anna, 1, 'Approve').boundingBox();
seen.third = execFileSync(program, words, { encoding: 'utf8' }).split(/\s/)[0];
await card(anna, 2).waitFor();
await card(ben, 2).waitFor();
seen.rested = [second, await button(anna, 1, 'Approve').boundingBox()];

// Ben's page hears nothing until he has clicked.
await ben.route('**/page?*', (route) => route.abort());
await ben.getByText('no connection').waitFor();
await card(anna, 1).getByLabel('Reason').fill('no ethics vote');
await button(anna, 1, 'Deny').click();
await card(anna, 1).getByText('This request was denied').waitFor();
await button(ben, 1, 'Approve').click();
seen.refusal = await card(ben, 1).getByText('nothing is decided').innerText();
await ben.unroute('**/page?*');
await card(ben, 1).getByText('This request was denied').waitFor();
await ben.screenshot({ path, fullPage: true });
seen.cards = await ben.locator('.request').allInnerTexts();
console.log(JSON.stringify(seen));
await browser.close();
