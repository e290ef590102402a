#!/usr/bin/env php
<?php
// SPDX-License-Identifier: MIT
// A resident handler: worker --resident -P 4 --recycle 10000 -- ./handler.php

// Replace this with your work. An exception fails the attempt.
function handle(string $body, int $attempt): void
{
    if ($body === '') {
        throw new InvalidArgumentException('empty message');
    }
    printf("attempt %d: %d bytes\n", $attempt, strlen($body));
}

$answers = fopen('php://fd/3', 'w');
while (($line = fgets(STDIN)) !== false) {
    [$id, $envelope] = explode(' ', $line, 2);
    try {
        $message = json_decode($envelope, true, 512, JSON_THROW_ON_ERROR);
        $payload = $message['payload'];
        handle($message['payload_encoding'] === 'base64' ? base64_decode($payload) : $payload, $message['attempt']);
        fwrite($answers, "$id 0\n");
    } catch (Throwable $error) {
        fwrite($answers, "$id 1 " . strtr($error->getMessage(), "\n", ' ') . "\n");
    }
}
