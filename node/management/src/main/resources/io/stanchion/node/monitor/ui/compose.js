// Dialogs that write a message.

import {Refusal} from './api.js';
import {confirm, notify, perform} from './dialogs.js';
import {h} from './dom.js';
import {headersOf, textOf} from './payload.js';
import {size} from './text.js';

/** In Base64, this fits into a request. */
const DATA_BYTES_MAX = 45_000;

const tooLarge = bytes => `the data has ${size(bytes)}, and the console sends at most ${size(DATA_BYTES_MAX)}; use a client such as "nats"`;

export function nameInput(field, value = '', attributes = {}) {
  return h('input', {name: field, value, required: true, autocapitalize: 'none', spellcheck: 'false', ...attributes});
}

/**
 * Opens a dialog with a field for data.
 *
 * @param message whose data the field has at first; may be missing
 * @param send takes the data in Base64
 */
export function compose({title, fields, message = {data: '', size: 0}, hint, action, send}) {
  if (message.size > DATA_BYTES_MAX) {
    notify(tooLarge(message.size));
    return;
  }
  const text = textOf(message);
  const isBinary = text === undefined || text.includes('\r'); // a text field would change the line ends
  const data = h('textarea', {name: 'data', class: 'mono', rows: 8, spellcheck: 'false'}, isBinary ? message.data : text);
  const base64 = h('input', {type: 'checkbox', checked: isBinary});
  confirm({
    title,
    content: [...fields, h('label', {}, 'Data', data), h('label', {}, h('span', {}, base64, ' The data is in Base64')), h('p', {class: 'hint'}, hint)],
    action,
    run: () => {
      const bytes = new TextEncoder().encode(data.value);
      const payload = base64.checked ? data.value.replace(/\s/g, '') : btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));
      if (payload.length * 3 / 4 > DATA_BYTES_MAX) {
        throw Refusal.of(tooLarge(payload.length * 3 / 4));
      }
      return send(payload);
    }
  });
}

export function publish(channelName = '', message = undefined) {
  const channel = nameInput('channel', channelName, {disabled: channelName !== ''});
  compose({
    title: 'Publish a message',
    fields: [h('label', {}, 'Channel', channel)],
    message,
    hint: 'All consumers of the channel get it. A channel that does not exist is created.',
    action: 'Publish',
    send: payload => perform('publish', {channel: channel.value, payloads: [payload]})
  });
}

/** The parameters that name a stream. With its ID, a new one of the same name is left alone. */
export function streamOf(stream) {
  return {stream: `${stream.account}/${stream.name}`, stream_id: stream.stream_id};
}

/** A copy of a message gets no headers of the server: they could make it a duplicate, or let it delete other messages. */
export function publishToStream(stream, message = undefined) {
  const subject = nameInput('subject', message?.subject ?? stream.subjects[0]?.replace(/[*>].*/, ''));
  const headers = h('textarea', {name: 'headers', class: 'mono', rows: 2, spellcheck: 'false', placeholder: 'Name: value'},
      headersOf(message ?? {}).map(header => header.join(': ')).filter(line => !/^\s*Nats-|[\r\n]/i.test(line)).join('\n'));
  compose({
    title: 'Publish a message',
    fields: [h('label', {}, 'Subject', subject), h('label', {}, 'Headers, one on each line', headers)],
    message,
    hint: 'The stream stores it, and its consumers get it. Plain NATS subscribers do not.',
    action: 'Publish',
    send: payload => perform('publish-stream', {...streamOf(stream), subject: subject.value.trim(), payload,
      headers: headers.value.split('\n').map(line => line.trim()).filter(Boolean)})
  });
}
