// A service worker that lets the demo page load without a network. It prefers the server's files.
/* global caches, self */
const CACHE = 'starling-agent';
const FILES = ['./', 'demo.css', 'demo.js', 'starling-agent.mjs'];

const refresh = async () => (await caches.open(CACHE)).addAll(FILES);

self.addEventListener('install', (event) => event.waitUntil(refresh()));
self.addEventListener('fetch', (event) => {
  if (event.request.mode === 'navigate') event.waitUntil(refresh().catch(() => {}));
  event.respondWith(fetch(event.request)
    .catch(async (error) => await caches.match(event.request) ?? Promise.reject(error)));
});
