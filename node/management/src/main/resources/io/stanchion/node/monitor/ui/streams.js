// The pages of one stream, bucket or object store.

import {deleteStream, purgeStream} from './actions.js';
import {ask, look} from './api.js';
import {addKey, keyList, objectList} from './buckets.js';
import {publishToStream} from './compose.js';
import {consumerTable} from './consumers.js';
import {DetailPage, restricted} from './details.js';
import {h} from './dom.js';
import {FIGURES, MessageBrowser} from './messages.js';
import {formatJson} from './payload.js';
import {addPage, link} from './router.js';
import {editStream} from './streamform.js';
import {count, duration, name, withAccount} from './text.js';

const SUBJECT_LETTERS_MAX = 40;

function listensOn({subjects}) {
  const all = subjects.join(' ');
  return all && `from ${name(all.slice(0, SUBJECT_LETTERS_MAX))}${all.length > SUBJECT_LETTERS_MAX ? '\u2026' : ''}`;
}

function configuration(source) {
  const element = h('pre', {class: 'configuration pad'});
  let shown;
  return {element, refresh: async () => {
    const {config} = await look('stream-config', source);
    if (config !== shown) {
      shown = config;
      element.replaceChildren(formatJson(config) ?? config);
    }
  }};
}

/** @param prefix of the names of such streams, which the title leaves out */
function addStreamPage(kind, {section, parent, prefix = '', actions, figures, tabs}) {
  addPage(kind, {section, open: path => {
    const source = {stream: withAccount(path)};
    return new DetailPage({
      title: path.replace(new RegExp(`(^|/)${prefix}(?=[^/]*$)`), '$1'),
      parent: [parent, link(section)],
      load: async () => ({...(await ask('streams', source)).streams[0], path}),
      id: stream => stream.stream_id,
      actions: {...actions, Edit: editStream, [`Delete ${kind}`]: stream => deleteStream(stream, section)},
      figures,
      tabs: {
        ...tabs,
        Messages: () => restricted('the messages', stream => new MessageBrowser(source, message => publishToStream(stream, message))),
        Consumers: () => consumerTable(source),
        Configuration: () => restricted('the configuration', () => configuration(source))
      }
    });
  }});
}

const BUCKET_FIGURES = {
  'Size': FIGURES.Size,
  'Last change': FIGURES['Last message'],
  'Time to live': stream => stream.max_age_millis ? duration(stream.max_age_millis) : 'unlimited'
};

addStreamPage('stream', {
  section: 'streams',
  parent: 'Streams',
  actions: {'Publish': publishToStream, 'Delete messages': purgeStream},
  figures: {...FIGURES, 'Stored subjects': stream => [count(stream.stored_subjects), listensOn(stream)],
    Retention: stream => [stream.retention, stream.max_age_millis ? duration(stream.max_age_millis) : '']}
});

addStreamPage('bucket', {
  section: 'buckets',
  parent: 'Buckets',
  prefix: 'KV_',
  actions: {'New key': addKey},
  figures: {Keys: stream => [count(stream.stored_subjects), 'including deleted'], Revisions: FIGURES.Messages, ...BUCKET_FIGURES},
  tabs: {Keys: () => restricted('the keys', keyList)}
});

addStreamPage('store', {
  section: 'objects',
  parent: 'Object stores',
  prefix: 'OBJ_',
  figures: BUCKET_FIGURES,
  tabs: {Objects: () => restricted('the objects', objectList)}
});
