#!/usr/bin/env node
// SPDX-License-Identifier: MIT
// A resident handler: worker --resident -P 4 -- ./handler.js
'use strict';

const fs = require('fs');
const readline = require('readline');

// Replace this with your work. An exception fails the attempt.
async function handle(body, attempt) {
  if (body.length === 0) throw new Error('empty message');
  console.log(`attempt ${attempt}: ${body.length} bytes`);
}

// Answers must come in the order of the requests, so each job is awaited. Use -P for concurrency.
async function main() {
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const blank = line.indexOf(' ');
    const message = JSON.parse(line.slice(blank + 1));
    const body = Buffer.from(message.payload, message.payload_encoding === 'base64' ? 'base64' : 'utf8');
    let answer = '0';
    try {
      await handle(body, message.attempt);
    } catch (error) {
      answer = `1 ${String(error).replace(/\n/g, ' ')}`;
    }
    fs.writeSync(3, `${line.slice(0, blank)} ${answer}\n`);
  }
}

main();
