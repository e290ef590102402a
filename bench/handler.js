// SPDX-License-Identifier: MIT
// The handler of handler.py under worker --resident and under amqplib, for bench/run.
//
// usage: node handler.js resident
//        node handler.js amqplib QUEUE N    prefetch 100, each message acknowledged after its job
'use strict';

const handle = (body) => body.length;

function resident() {
  const fs = require('fs');
  require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const blank = line.indexOf(' ');
    handle(JSON.parse(line.slice(blank + 1)).payload);
    fs.writeSync(3, `${line.slice(0, blank)} 0\n`);
  });
}

async function amqplib(queue, count) {
  const connection = await require('amqplib').connect(process.env.AMQP_URL, { noDelay: true });
  const channel = await connection.createChannel();
  await channel.prefetch(100);
  await new Promise((done) => channel.consume(queue, (message) => {
    handle(message.content.toString());
    channel.ack(message);
    if (message.fields.deliveryTag === Number(count)) done();
  }));
  await channel.close();
  await connection.close();
}

({ resident, amqplib })[process.argv[2]](...process.argv.slice(3));
