// Questions to the operator, and what has become of the answers.

import {change, logIn, logOut, look, Refusal} from './api.js';
import {h, setText} from './dom.js';
import {name} from './text.js';

/** Who uses this page, as the node sees it. */
export const operator = {isKnown: false, may: false, canLogIn: false, name: '', reason: ''};

function become(answer) {
  Object.assign(operator,
      {isKnown: true, may: answer.operator, canLogIn: answer.login, name: answer.name, reason: answer.reason ?? ''});
  showOperator();
  dispatchEvent(new Event('operator'));
}

export async function findOperator() {
  become(await look('whoami'));
}

/** Does not ask the node, so that it also works if the node does not answer. */
function leave() {
  logOut();
  become({operator: false, login: true, name: ''});
}

function showOperator() {
  const who = document.getElementById('who');
  const isUser = operator.may && operator.canLogIn;
  who.replaceChildren(
      ...isUser ? [h('span', {}, name(operator.name.replace(/ over HTTP$/, ''))), ' '] : [],
      ...operator.canLogIn
        ? [h('button', {type: 'button', click: () => isUser ? leave() : askLogin()}, isUser ? 'Log out' : 'Log in')]
        : []);
}

/** Says for some seconds what was done. */
export function notify(text) {
  const notice = h('p', {}, h('span', {}, text), h('button', {type: 'button', 'aria-label': 'Close', click: () => notice.remove()}, '\u00d7'));
  document.getElementById('notices').append(notice);
  setTimeout(() => notice.remove(), 12_000);
}

/** How many changes this page has made. */
export let changesMade = 0;

/** Makes a change, and says what was done. */
export async function perform(word, parameters) {
  const answer = await change(word, parameters);
  changesMade++;
  notify(name(answer.paragraphs.join(' ')));
  dispatchEvent(new Event('changed'));
}

export function named(text) {
  return h('bdi', {class: 'name'}, name(text));
}

/** Makes a listener that runs a task, and shows its refusal as a notice. */
export function reporting(task) {
  return () => task().catch(refusal => {
    if (!(refusal instanceof Refusal)) {
      throw refusal;
    }
    notify(name(refusal.message));
  });
}

/**
 * Opens a dialog.
 *
 * @param action the text of the button that does it
 * @param run does it. If it is refused, the dialog stays and says why
 * @param force does it although clients use what is deleted; may be missing
 */
function open({title, content, action, isDanger, run, force}) {
  const problem = h('p', {class: 'problem', role: 'alert', hidden: true});
  const doIt = h('button', {type: 'submit', class: isDanger ? 'danger' : 'primary'}, action);
  const forceIt = h('button', {type: 'button', class: 'danger', hidden: true, click: () => attempt(force)}, `${action} by force`);
  const cancel = h('button', {type: 'button', click: () => dialog.close()}, 'Cancel');
  const form = h('form', {submit: event => {
    event.preventDefault();
    attempt(run);
  }}, h('h2', {}, title), ...content, problem, h('p', {class: 'buttons'}, cancel, forceIt, doIt));
  const dialog = h('dialog', {'aria-label': title, close: () => dialog.remove()}, form);

  async function attempt(work) {
    problem.hidden = true;
    doIt.disabled = forceIt.disabled = true;
    try {
      await work(text => {
        setText(problem, text);
        problem.hidden = false;
      });
      dialog.close();
    } catch (refusal) {
      if (!(refusal instanceof Refusal)) {
        throw refusal;
      }
      setText(problem, name(refusal.message));
      problem.hidden = false;
      if (refusal.kind === 'in_use' && force) {
        doIt.hidden = true;
        forceIt.hidden = false;
      }
    } finally {
      doIt.disabled = forceIt.disabled = false;
    }
  }

  document.body.append(dialog);
  dialog.showModal();
  if (isDanger) {
    cancel.focus();
  }
  return dialog;
}

/** Lets the user log in, and calls back afterwards. */
export function askLogin(then = () => {}) {
  const user = h('input', {name: 'user', autocomplete: 'username', autocapitalize: 'none', spellcheck: 'false'});
  const password = h('input', {name: 'password', type: 'password', autocomplete: 'current-password'});
  open({
    title: 'Log in',
    content: [
      h('p', {}, 'As one of the users in http_admins in the configuration.'),
      h('label', {}, 'User ', user),
      h('label', {}, 'Password ', password),
      h('p', {class: 'hint'}, 'You are logged in until you close or reload this page.'),
      isSecretSafe() ? '' : h('p', {class: 'warning'},
          'This page is not encrypted: on the way to the node, others can read your password. Prefer https_port.')
    ],
    action: 'Log in',
    run: async () => {
      become(await logIn(user.value, password.value));
      then();
    }
  });
}

function isSecretSafe() {
  return isSecureContext;
}

/** Users who are not logged in are asked to do that first. */
export function asOperator(then) {
  if (operator.may) {
    then();
  } else if (operator.canLogIn) {
    askLogin(then);
  } else {
    notify(operator.reason);
  }
}

/** Asks before something is changed. */
export function confirm(question) {
  asOperator(() => open(question));
}
