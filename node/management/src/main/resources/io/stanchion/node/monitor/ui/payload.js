// The content of one message. Any client can write it, so it only becomes text nodes, in a limited number, or a file without a type.

import {look, Refusal} from './api.js';
import {notify, reporting} from './dialogs.js';
import {button, h} from './dom.js';
import {count, name, size} from './text.js';

/** Of each message in a list. */
export const PREVIEW_BYTES = 2_000;

const HEX_BYTES_MAX = 16_384;
const HEADERS_MAX = 200;
const JSON_TOKENS_MAX = 100_000;
const COLOURED_TOKENS_MAX = 10_000;
const INDENT_MAX = 24;
const JSON_TOKEN = /"[^"\\]*(?:\\[^][^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:]+/g;

export function bytesOf(base64) {
  const characters = atob(base64);
  const bytes = new Uint8Array(characters.length);
  for (let i = 0; i < bytes.length; i++) {
    bytes[i] = characters.charCodeAt(i);
  }
  return bytes;
}

/** Undefined if the data is binary. A message that is cut off may end within a character. */
export function textOf(message) {
  const bytes = bytesOf(message.data);
  try {
    const text = new TextDecoder('utf-8', {fatal: true, ignoreBOM: true}).decode(bytes, {stream: bytes.length < message.size});
    return /[\0-\x08]/.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}

/** Pairs of a name and a value. */
export function headersOf(message) {
  return new TextDecoder().decode(bytesOf(message.headers ?? '')).split('\r\n').slice(1).filter(line => line.includes(':'))
      .map(line => [line.slice(0, line.indexOf(':')), line.slice(line.indexOf(':') + 1).trim()]);
}

function visible(text) {
  return text.replace(/\r\n/g, '\n').replace(/[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu, hidden => '\n\t'.includes(hidden) ? hidden : '\u00b7');
}

function hex(bytes) {
  return [...bytes].map(byte => byte.toString(16).padStart(2, '0')).join(' ');
}

/** The beginning, on one line. */
export function preview(message) {
  const text = textOf(message);
  return text === undefined ? hex(bytesOf(message.data).subarray(0, 48)) : visible(text.replace(/\s+/g, ' ').slice(0, 200));
}

function dump(bytes) {
  const lines = [];
  for (let start = 0; start < Math.min(bytes.length, HEX_BYTES_MAX); start += 16) {
    const line = bytes.subarray(start, start + 16);
    lines.push(`${start.toString(16).padStart(4, '0')}  ${hex(line).padEnd(47)}  ${String.fromCharCode(...line).replace(/[^ -~]/g, '\u00b7')}`);
  }
  return lines.join('\n') + (bytes.length > HEX_BYTES_MAX ? '\n\u2026' : '');
}

/** Indents the tokens, because parsed values would have rounded numbers. Undefined unless the text is JSON of moderate size. */
export function formatJson(text) {
  let tokens;
  try {
    JSON.parse(text);
    tokens = text.match(JSON_TOKEN);
  } catch {
    return undefined;
  }
  if (tokens.length > JSON_TOKENS_MAX) {
    return undefined;
  }
  let depth = 0;
  const newLine = step => `\n${'  '.repeat(Math.min(depth += step, INDENT_MAX))}`;
  const parts = tokens.map((token, i) => {
    switch (token) {
      case '{': case '[': return token + newLine(1);
      case '}': case ']': return newLine(-1) + token;
      case ',': return token + newLine(0);
      case ':': return ': ';
      default: return tokens.length > COLOURED_TOKENS_MAX ? visible(token)
        : h('span', {class: tokens[i + 1] === ':' ? 'key' : token[0] === '"' ? 'string' : 'literal'}, visible(token));
    }
  });
  return h('span', {class: 'json'}, ...tokens.length > COLOURED_TOKENS_MAX ? [parts.join('')] : parts);
}

/**
 * Up to a megabyte of one message.
 *
 * @param source names its `stream` or its `channel`
 */
export async function readMessage(source, sequence, offset = 0) {
  const {messages: [message]} = await look('search', {...source, from: sequence, to: sequence, offset});
  if (!message) {
    throw Refusal.of(`message ${sequence} is no longer stored`);
  }
  return message;
}

/** The data of a message of any size, in parts. */
export async function* partsOf(source, message) {
  let part = bytesOf(message.data);
  yield part;
  for (let offset = part.length; offset < message.size; offset += part.length) {
    const next = await readMessage(source, message.sequence, offset);
    if (next.time_nanos !== message.time_nanos || next.size !== message.size) {
      throw Refusal.of(`message ${message.sequence} is no longer stored`);
    }
    part = bytesOf(next.data);
    yield part;
  }
}

/** Saves the parts as a file, if they have the expected size. They are collected in blobs, which the browser can move to the disk. */
export async function download(fileName, bytes, parts) {
  const safeName = fileName.split(/[/\\]/).at(-1).replace(/[\p{C}<>:"|?*]/gu, '_').slice(-150) || 'download';
  const progress = h('progress', {max: bytes, value: 0, 'aria-label': 'Download'});
  const notice = h('p', {}, safeName, progress, button('Cancel', () => notice.remove()));
  document.getElementById('notices').append(notice);
  try {
    const blobs = [];
    let received = 0;
    for await (const part of parts) {
      if (!notice.isConnected) {
        return;
      }
      progress.value = received += part.length;
      if (received > bytes) {
        break;
      }
      blobs.push(new Blob([part]));
    }
    if (received !== bytes) {
      throw Refusal.of(`${safeName} should have ${count(bytes)} bytes, but ${count(received)} were read; it was changed meanwhile, or is damaged`);
    }
    const href = URL.createObjectURL(new Blob(blobs, {type: 'application/octet-stream'}));
    h('a', {href, download: safeName}).click();
    setTimeout(() => URL.revokeObjectURL(href), 60_000);
  } finally {
    notice.remove();
  }
}

/** Pairs of a name and a value. Those without a value are left out. */
export function properties(pairs) {
  return h('dl', {class: 'properties mono'}, ...pairs.filter(([, value]) => value !== undefined)
      .flatMap(([title, value]) => [h('dt', {}, name(title)), h('dd', {}, name(value))]));
}

function copy(text) {
  navigator.clipboard.writeText(text).then(() => notify('Copied.'), () => notify('The browser does not allow copying.'));
}

/** The headers and the data of a message, with buttons. */
export function messageView(source, message, actions = []) {
  const bytes = bytesOf(message.data);
  const text = textOf(message);
  const json = formatJson(text);
  const isCut = bytes.length < message.size;
  const headers = headersOf(message);
  const data = h('pre', {class: 'data', tabindex: '0'});
  const formats = [json && ['JSON', () => json], text !== undefined && ['Text', () => visible(text)], ['Hex', () => dump(bytes)]]
      .filter(Boolean).map(([title, content]) => button(title, ({target}) => {
        formats.forEach(format => format.setAttribute('aria-pressed', format === target));
        data.dataset.format = title;
        data.replaceChildren(content());
      }));
  formats[0].click();
  return h('div', {class: 'message'},
      properties([['Subject', message.subject], ['Stored', new Date(message.time_millis).toISOString()], ['Reply', message.reply || undefined]]),
      headers.length > 0 && h('div', {}, h('small', {}, headers.length > HEADERS_MAX ? `The first ${HEADERS_MAX} headers` : 'Headers'),
          properties(headers.slice(0, HEADERS_MAX))),
      h('div', {class: 'buttons'}, h('span', {class: 'choice'}, ...formats), ...actions,
          navigator.clipboard && text !== undefined && !isCut && button('Copy', () => copy(text)),
          button('Download', reporting(() => download(`message-${message.sequence}.bin`, message.size, partsOf(source, message))))),
      data,
      isCut && h('small', {}, `This is the first ${size(bytes.length)} of ${size(message.size)}. The download has everything.`));
}

/** A message from a list, with up to a megabyte of its data. */
export async function completed(source, message) {
  return message.size > PREVIEW_BYTES ? readMessage(source, message.sequence) : message;
}
