// Reads the feed and discards the data.
const response = await fetch(process.argv[2]);
if (!response.ok) throw new Error(`the feed answered ${response.status}: ${await response.text()}`);
for await (const _ of response.body);
