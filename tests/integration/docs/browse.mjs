// Uses the documentation site in Chromium as a reader would, and prints what it finds as JSON.
// Usage: NODE_PATH=… node browse.mjs CHROMIUM SITE_URL SCREENSHOT_PREFIX
import { createRequire } from 'node:module';

const [executablePath, site, screenshots] = process.argv.slice(2);
const browser = await createRequire(import.meta.url)('playwright-core').chromium
  .launch({ executablePath });
const page = await browser.newPage({ viewport: { width: 1366, height: 900 } });
page.setDefaultTimeout(120_000);

const found = { errors: [], outside_requests: [], searches: {}, phone_widths: {} };
page.on('pageerror', (error) => found.errors.push(error.message));
page.on('console', (line) => line.type() === 'error' && found.errors.push(line.text()));
await page.route((url) => !url.href.startsWith(site), (route) => {
  found.outside_requests.push(route.request().url());
  return route.abort();
});

const screenshot = (name) => page.screenshot({ path: `${screenshots}-${name}.png` });
const article = () => page.innerText('article.md-content__inner');

async function follow(name) {
  const link = page.getByRole('link', { name, exact: true }).first();
  const target = await link.evaluate((element) => element.href);
  await link.click();
  await page.waitForURL(target);
}

// Returns the pages in the results, and the text of the first one after a click on it.
async function search(query) {
  await page.goto(`${site}index.html`);
  await page.click('.md-search__input');
  await page.keyboard.insertText(query);
  await page.keyboard.press('End');
  await page.waitForSelector('.md-search-result__link');
  await screenshot(`search-${query}`);
  const links = page.locator('.md-search-result__item > .md-search-result__link');
  const pages = await links.evaluateAll((all) => all.map((link) => link.href));
  await links.first().click();
  await page.waitForURL(pages[0]);
  return { pages, first_text: await article() };
}

for (const query of ['non-IID', 'reject']) found.searches[query] = await search(query);

await page.goto(`${site}index.html`);
await screenshot('home');
await follow('example swarm');
found.example = await article();

await page.goto(`${site}docs/reference/swarm-file.html`);
await follow('Python API');
found.python = await article();
await follow('C++ API');
await follow('training');
await screenshot('cpp');
found.cpp = await page.innerText('body');
await follow('Back to the manual');
found.index = await article();

await page.setViewportSize({ width: 380, height: 800 });
for (const name of ['index', 'docs/reference/swarm-file', 'docs/reference/commands']) {
  await page.goto(`${site}${name}.html`);
  found.phone_widths[name] = await page.evaluate(() => document.documentElement.scrollWidth);
}
console.log(JSON.stringify(found));
await browser.close();
