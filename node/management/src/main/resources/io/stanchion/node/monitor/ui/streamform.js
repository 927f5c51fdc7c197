// The dialogs that create and edit a stream. The node validates the configuration, by the same rules as for a client.

import {amountField, SIZES, TIMES} from './actions.js';
import {askPage, look, Refusal} from './api.js';
import {nameInput, streamOf} from './compose.js';
import {asOperator, confirm, named, perform, reporting} from './dialogs.js';
import {h} from './dom.js';
import {link} from './router.js';
import {name, qualified} from './text.js';

const NANOS = Object.fromEntries(Object.entries(TIMES).map(([unit, millis]) => [unit, millis * 1e6]));
const RETENTIONS = {limits: 'until a limit is reached', interest: 'until all consumers have acknowledged them', workqueue: 'until one consumer has acknowledged them'};
const DISCARDS = {old: 'delete the oldest messages', new: 'refuse new messages'};

/** A stream cannot be changed to or from a work queue. */
function retentionsAfter(present) {
  return Object.fromEntries(Object.entries(RETENTIONS).filter(([value]) => !present || (value === 'workqueue') === (present === 'workqueue')));
}

/** Each field has the `key` of its setting, an `element`, and a function for its `value`. */
function fieldsOf(config) {
  const text = (key, title, value, placeholder, read) => {
    const input = nameInput(key, value, {required: false, placeholder});
    return {key, element: h('label', {}, title, input), value: () => read(input.value)};
  };
  const choice = (key, title, options) => {
    const select = h('select', {name: key}, ...Object.entries(options).map(([value, meaning]) => h('option', {value, selected: config[key] === value}, `${meaning} (${value})`)));
    return {key, element: h('label', {class: 'select'}, title, select), value: () => select.value};
  };
  const limit = (key, title, units) => ({key, ...amountField(key, [title], Math.max(0, config[key] ?? 0), units)});
  const withoutComma = subject => config.subjects?.includes(subject) ? subject : subject.replace(/,$/, ''); // "a," is legal, but not meant in "a, b"
  return [
    text('subjects', 'Subjects, separated by blanks', config.subjects?.join(' '), 'orders.>', value => value.split(' ').map(withoutComma).filter(Boolean)),
    text('description', 'Description', config.description, undefined, value => value),
    choice('retention', 'Keep messages', retentionsAfter(config.retention)),
    limit('max_age', 'Maximum age', NANOS),
    limit('max_bytes', 'Maximum size', SIZES),
    limit('max_msgs', 'Maximum messages'),
    limit('max_msgs_per_subject', 'Maximum messages per subject'),
    choice('discard', 'At a limit', DISCARDS)
  ];
}

function parseObject(text) {
  try {
    const value = JSON.parse(text.trim() || '{}');
    if (value?.constructor !== Object) {
      throw new TypeError('write them between { and }');
    }
    return value;
  } catch (error) {
    throw Refusal.of(`the other settings are no JSON object: ${error.message}`);
  }
}

/** Reports only what the user has changed, so that concurrent changes stay, and numbers that JavaScript would round. */
function configForm(config) {
  const fields = fieldsOf(config);
  const others = Object.fromEntries(Object.entries(config).filter(([key]) => key !== 'name' && !fields.some(field => field.key === key)));
  const json = h('textarea', {name: 'others', class: 'mono', rows: 10, spellcheck: 'false'}, JSON.stringify(others, null, 2));
  const read = () => ({...Object.fromEntries(fields.map(field => [field.key, field.value()])), ...parseObject(json.value)});
  const before = read();
  return {
    content: [...fields.map(field => field.element), h('details', {}, h('summary', {}, 'Other settings'),
        h('label', {}, h('small', {}, 'In the JSON of the JetStream API, such as "sources", "republish" or "duplicate_window".'), json))],
    changes: () => {
      const after = read();
      if (after.max_age > 0 && after.duplicate_window > after.max_age) { // the node would refuse a longer window
        after.duplicate_window = after.max_age;
      }
      return {
        changed: Object.fromEntries(Object.entries(after).filter(([key, value]) => JSON.stringify(value) !== JSON.stringify(before[key]))),
        remove: Object.keys(before).filter(key => (after[key] ?? null) === null)
      };
    }
  };
}

export const createStream = reporting(async () => {
  const accounts = (await askPage('jsz?accounts=true')).account_details ?? [];
  const account = h('select', {name: 'account'}, ...accounts.map(each => h('option', {value: each.id}, name(each.name))));
  const title = nameInput('name', '', {placeholder: 'ORDERS'});
  const form = configForm({});
  confirm({
    title: 'Create a stream',
    content: [h('label', {}, 'Name', title), accounts.length > 1 && h('label', {class: 'select'}, 'Account', account), ...form.content],
    action: 'Create stream',
    run: async () => {
      await perform('create-stream', {account: account.value, config: JSON.stringify({...form.changes().changed, name: title.value})});
      location.hash = link('stream', qualified(account.value, title.value));
    }
  });
});

export function editStream(stream) {
  asOperator(reporting(async () => {
    const form = configForm(JSON.parse((await look('stream-config', {stream: streamOf(stream).stream})).config));
    confirm({
      title: 'Edit a stream',
      content: [h('p', {}, 'The configuration of ', named(stream.path), '.'), ...form.content,
        h('p', {class: 'warning'}, 'Messages beyond the limits, or outside the retention, are deleted at once. It cannot be undone.')],
      action: 'Save',
      run: () => {
        const {changed, remove} = form.changes();
        return perform('edit-stream', {...streamOf(stream), config: JSON.stringify(changed), remove});
      }
    });
  }));
}
