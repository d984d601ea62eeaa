import { Component, createRef } from './preact.mjs';
import { html, Badge, ON_ITS_WAY, confirmation, plural, post, spelled, time } from './parts.js';

const DOCUMENT = 'document';
const VERBS = { publish: 'Publish', rollback: 'Roll back', promote: 'Promote' };

const omitted = (count) => count > 0 && html`<p class="soft">This page leaves out ${plural(count, 'more key', 'more keys')}.</p>`;

/** Returns the owner name of a session. It adds the session if the name is not unique. */
function nameOf(session, watchers) {
  const owner = watchers.find((each) => each.session === session)?.owner;
  if (owner === undefined) return session;
  return watchers.some((each) => each.owner === owner && each.session !== session) ? `${owner} (${session})` : owner;
}

// ---- the drawer

function Instance({ each, item }) {
  const { revision, origin, canary, behind, ignores, restart, problem, refuses } = each;
  const isOld = behind && !canary && revision !== item.revision;
  return html`<li>
    <strong>${nameOf(each.session, item.watchers)}</strong> <span class="soft">
      ${revision === '-1' ? 'accepted none' : 'accepted ' + revision}
      ${origin === 'LAST_GOOD_FILE' && ' from its last good file'}</span>
    ${canary && html` <${Badge} tone="busy">canary<//>`}
    ${isOld && html` <${Badge} tone="bad">behind<//>`}
    ${restart.length > 0 && html` <${Badge} tone="bad">may need a restart<//>
      <span class="soft small">for ${restart.join(', ')}</span>`}
    ${ignores.length > 0 && html`<span class="soft small">ignores ${ignores.join(', ')}</span>`}
    ${problem && html`<p class="reason">${problem}</p>`}
    ${refuses && html`<p class="reason">${refuses}</p>`}</li>`;
}

/** Shows a canary, which may be the current stage of any publisher's rollout. */
function Canary({ item, act, view }) {
  const { revision, sessions, isRollout, reason, author } = item.canary;
  const what = (isRollout ? 'the rollout of ' : 'canary ') + revision;
  const text = 'Its instances return to the published revision.';
  const show = (task) => view({ item, revision, base: item.revision, ...task });
  const names = sessions.map((session) => nameOf(session, item.watchers));
  return html`<h3>${isRollout ? 'Rollout' : 'Canary'}</h3>
    <p><${Badge}>${revision}<//> ${reason || 'no reason given'}
      <span class="soft small">for ${names.join(', ')} · ${author || 'unknown'}</span></p>
    <div class="buttons">
      ${view && html`<button onClick=${() => show({ title: 'Changes of ' + what })}>Changes</button>`}
      ${act && !isRollout && html`
        <button onClick=${() => show({ action: 'promote', title: 'Promote ' + what })}>Promote</button>`}
      ${act && html`<button class="danger"
        onClick=${() => act({ action: 'withdraw', name: item.name, revision, title: 'Withdraw ' + what, text })}>
        Withdraw</button>`}
    </div>`;
}

/** Shows the latest rollout that this inspector has begun. */
function Progress({ state, reason, lines, outcome }) {
  const tone = { running: 'busy', published: 'good' }[state] ?? 'bad';
  return html`<section class="rollout" role="status">
    <h3>Latest rollout from this inspector</h3>
    <p><${Badge} tone=${tone}>${state}<//> ${reason}</p>
    <ol>${lines.map((line) => html`<li>${line}</li>`)}</ol>
    ${outcome && html`<p class=${tone === 'good' ? 'said' : 'reason'}>${outcome}</p>`}
  </section>`;
}

export function ConfigDetails({ item, act, view, values }) {
  const show = (revision, base) => view({ item, revision, base, title: 'Revision ' + revision });
  const change = (task) => view({ item, base: item.revision, ...task });
  return html`
    ${view && values && html`<div class="buttons"><button onClick=${() => show(item.revision)}>Values</button>
      ${act && html`<button onClick=${() => change({ action: 'publish', title: 'Edit' })}>Edit</button>`}</div>`}
    ${item.canary && html`<${Canary} item=${item} act=${act} view=${view} />`}
    ${item.rollout && html`<${Progress} ...${item.rollout} />`}
    <h3>Instances</h3>
    <ul class="plain">${item.watchers.map((each) => html`<${Instance} each=${each} item=${item} />`)}</ul>
    <h3>History</h3>
    <ul class="plain history">${item.history.map(({ revision, reason, at, author, withdrawn }, i) => html`<li key=${revision}>
      <${Badge}>${revision}<//> ${reason || 'no reason given'}<span class="soft small">${time(at)} · ${author || 'unknown'}</span>
      ${withdrawn && html`<p class="reason">Withdrawn: ${withdrawn}</p>`}
      ${view && html`<div class="buttons">
        <button onClick=${() => show(revision, item.history.slice(i + 1).find((each) => !each.withdrawn)?.revision)}>Changes</button>
        ${act && !withdrawn && revision !== item.revision && html`
          <button onClick=${() => change({ revision, action: 'rollback', title: 'Roll back to ' + revision })}>Roll back</button>`}</div>`}</li>`)}
    </ul>
    <h3>Keys</h3>
    <p class="keys">${item.keys.map((key) => html`<code>${key}</code> `)}</p>
    ${omitted(item.keyCount - item.keys.length)}`;
}

// ---- values and differences

/** Returns the positions of the lines that the other text does not have in this order. */
function changedLines(lines, others) {
  const changed = new Set(lines.keys());
  if (lines.length * others.length > 4e6) return changed;
  // The lengths of the longest common subsequences of all suffixes.
  const common = Array.from({ length: lines.length + 1 }, () => new Uint16Array(others.length + 1));
  for (let i = lines.length - 1; i >= 0; i--) {
    for (let j = others.length - 1; j >= 0; j--) {
      common[i][j] = lines[i] === others[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  for (let i = 0, j = 0; i < lines.length && j < others.length;) {
    if (lines[i] === others[j]) {
      changed.delete(i++);
      j++;
    } else if (common[i + 1][j] >= common[i][j + 1]) i++;
    else j++;
  }
  return changed;
}

/** Shows a text, and wraps its changed lines in the element that `mark` names. */
class Lines extends Component {
  shouldComponentUpdate({ text, other, mark }) {
    return text !== this.props.text || other !== this.props.other || mark !== this.props.mark;
  }

  render({ text, other, mark }) {
    const lines = text.split(/\r?\n/);
    const changed = mark ? changedLines(lines, other?.split(/\r?\n/) ?? []) : new Set();
    return html`<pre>${lines.map((line, i) => html`${changed.has(i) ? html`<${mark}>${line}<//>` : line}${'\n'}`)}</pre>`;
  }
}

function Value({ cell, other, mark }) {
  if (!cell?.value) return html`<span class="soft small">${!cell ? 'not set' : cell.hidden ? 'Hidden: ' + cell.hidden : 'empty'}</span>`;
  return html`<${Lines} text=${cell.value} other=${other?.value} mark=${mark} />`;
}

function Values({ rows, base, revision }) {
  if (rows.length === 0) return html`<p class="note">${base ? 'Both revisions have the same values.' : 'It has no keys.'}</p>`;
  return html`<div class=${'values ' + (base ? '' : 'single')}>
    <div class="soft"><span>Key</span>${base && html`<span>Revision ${base}</span>`}<span>Revision ${revision}</span></div>
    ${rows.map(({ key, before, after }) => html`<div key=${key}>
      <span><code>${key}</code> ${base && html`<${Badge}>${!before ? 'added' : !after ? 'removed' : 'changed'}<//>`}</span>
      ${base && html`<${Value} cell=${before} other=${after} mark="del" />`}
      <${Value} cell=${after} other=${before} mark=${base && 'ins'} /></div>`)}
  </div>`;
}

// ---- the editor: a row has a `stored` cell unless it is new, and a `text` only if the operator has changed it

const isChanged = (row) => (row.stored ? row.removed || row.text !== undefined : row.key !== '' || row.text !== '');

/** Returns the rows of a revision with the changes that the operator has made to another one. */
function rebase(loaded, earlier) {
  const changes = earlier.filter(isChanged);
  const rows = loaded.map(({ key, after }) => ({ ...changes.findLast((row) => row.key === key), key, stored: after }));
  const added = changes.filter((row) => !row.removed && !loaded.some(({ key }) => key === row.key));
  return [...rows, ...added.map((row) => ({ ...row, stored: undefined }))];
}

function Option({ checked, onChange, children }) {
  return html`<label class="option"><input type="checkbox" checked=${!!checked} onInput=${(e) => onChange(e.target.checked)} />${children}</label>`;
}

function EditorRow({ row, onChange, onDrop }) {
  const { key, stored, removed } = row;
  const original = stored && (stored.value ?? '');
  const text = row.text ?? original;
  return html`<div class=${isChanged(row) ? 'changed' : ''}>
    ${stored ? html`<code>${key}</code>` : html`
      <input aria-label="New key" required autocomplete="off" value=${key} onInput=${(e) => onChange({ key: e.target.value })} />`}
    <div>
      ${!removed && html`<textarea aria-label=${'Value of ' + key} autocomplete="off" value=${text}
        rows=${Math.min(16, Math.max(key === DOCUMENT ? 8 : 1, text.split('\n').length))}
        placeholder=${stored?.hidden ? 'Type to overwrite, or leave empty to keep' : ''}
        onInput=${(e) => onChange({ text: e.target.value === original ? undefined : e.target.value })} />`}
      ${removed && html`<${Badge} tone="bad">removed<//>`}
      ${stored && (stored.hidden || isChanged(row)) && html`<${Value} cell=${stored} other=${removed ? null : { value: text }} mark="del" />`}
      ${key === DOCUMENT
        ? html`<label>Paths for a later release, with commas between them
            <input name="paths" placeholder="pool/maxIdle" value=${row.paths ?? ''} onInput=${(e) => onChange({ paths: e.target.value })} /></label>`
        : !stored && html`<${Option} checked=${row.later} onChange=${(later) => onChange({ later })}>For a later release<//>`}
    </div>
    <button type="button" onClick=${() => (stored ? onChange({ removed: !removed }) : onDrop())}>${removed ? 'Keep' : 'Remove'}</button>
  </div>`;
}

function Editor({ rows, onChange }) {
  const add = (key) => onChange([...rows, { key, text: '' }]);
  return html`<div class="values editor">${rows.map((row) => html`<${EditorRow} row=${row}
      onChange=${(change) => onChange(rows.map((each) => (each === row ? { ...row, ...change } : each)))}
      onDrop=${() => onChange(rows.filter((each) => each !== row))} />`)}</div>
    <div class="choices"><button type="button" onClick=${() => add('')}>Add a key</button>
      ${rows.every((row) => row.removed) && html`<button type="button" onClick=${() => add(DOCUMENT)}>Add a document</button>`}</div>`;
}

/** Returns the fields for the changed rows only, so that a hidden value stays as it is. */
function fieldsOf(rows) {
  const fields = {};
  for (const row of rows.filter(isChanged)) {
    const key = row.stored ? row.key : row.key.trim();
    const field = (row.removed ? 'remove:' : 'set:') + key;
    const repeated = !row.stored && rows.some((other) => other !== row && !other.removed && other.key.trim() === key);
    if (repeated) throw new Error('The key ' + key + ' is there twice. Remove one of them.');
    fields[field] = row.removed ? '' : row.text;
    const later = key === DOCUMENT ? (row.paths ?? '').split(',').map((path) => path.trim()) : [row.later && key];
    later.filter(Boolean).forEach((path) => (fields['later:' + path] = ''));
  }
  return fields;
}

function Target({ action, watchers, target, instances, percent, stages, bake, onChange }) {
  const choices = [...new Set([...watchers.map((each) => each.session), ...instances])]
    .map((session) => ({ session, name: nameOf(session, watchers) }))
    .sort((a, b) => a.name.localeCompare(b.name));
  const choose = (session, chosen) =>
    onChange({ instances: chosen ? [...instances, session] : instances.filter((each) => each !== session) });
  const field = (name, value) =>
    ({ name, value, size: 8, autocomplete: 'off', onInput: (e) => onChange({ [name]: e.target.value }) });
  return html`<div class="choices">
    <select aria-label="Instances" value=${target} onChange=${(e) => onChange({ target: e.target.value })}>
      <option value="all">For all instances</option>
      <option value="named">As a canary for chosen instances</option>
      <option value="share">As a canary for a percentage</option>
      ${action !== 'promote' && html`<option value="stages">In stages</option>`}
    </select>
    ${target === 'named' && choices.map(({ session, name }) => html`<${Option} key=${session}
      checked=${instances.includes(session)} onChange=${(chosen) => choose(session, chosen)}>${name}<//>`)}
    ${target === 'stages' && html`<label class="option">Stages <input ...${field('stages', stages)} /></label>
      <label class="option">Bake time <input ...${field('bake', bake)} /></label>
      <p class="soft small">Each stage is a number or a percentage of instances, which must stay healthy for the bake
        ${' '}time. Otherwise the rollout is withdrawn. That also happens if the inspector stops.</p>`}
    ${target === 'share' && html`<label class="option"><input name="percent" type="number" min="1" max="100" value=${percent}
      onInput=${(e) => onChange({ percent: e.target.value })} />percent</label>`}
  </div>`;
}

function Answers({ check, obstacle }) {
  const { reasons, answers, silent, answered, asked, hidesRestart } = check;
  const summary = asked === 0 ? 'No instance is running, so none has checked it.' : `${answered} of ${asked} instances accept it.`;
  return html`<section class="answers" role="status">
    ${reasons.length > 0
      ? html`<div class="alarm"><strong>Refused</strong>${reasons.map((reason) => html`<p>${reason}</p>`)}</div>`
      : html`<p class=${asked > 0 && answered === asked ? 'said' : 'note'}>${summary}</p>`}
    ${reasons.length === 0 && obstacle && html`<p class="reason">${obstacle}</p>`}
    ${reasons.length === 0 && answered > 0 && hidesRestart && html`
      <p class="soft small">The change sets a hidden value, so the page does not say which keys need a restart.</p>`}
    <ul class="plain">
      ${answers.map(({ owner, refuses, ignores, unchecked, restart }) => html`<li><strong>${owner}</strong>
        ${refuses && html` <${Badge} tone="bad">refuses<//> ${refuses}`}
        ${ignores.length > 0 && html` <${Badge} tone="busy">would ignore<//> <code>${ignores.join(', ')}</code>`}
        ${unchecked.length > 0 && html` <${Badge} tone="busy">cannot check<//> <code>${unchecked.join(', ')}</code>`}
        ${restart.length > 0 && html` <${Badge} tone="busy">may need a restart for<//> <code>${restart.join(', ')}</code>`}
        ${!refuses && ignores.length + restart.length === 0 && html` <${Badge} tone="good">accepts<//>`}</li>`)}
      ${silent.map((owner) => html`<li><strong>${owner}</strong> <${Badge}>did not answer<//></li>`)}
    </ul>
  </section>`;
}

/**
 * Shows a revision, or with an `action` prepares a publish. It keeps the operator's input in its own state, so a refresh
 * of the page changes only the `item`.
 */
export class ConfigDialog extends Component {
  dialog = createRef();
  state = { target: 'all', instances: [], percent: '10', stages: '1,25%', bake: '1m', operator: '', reason: '', confirmed: '' };

  componentDidMount() {
    this.dialog.current.showModal();
    this.load(this.props.base);
  }

  get isEditor() {
    return this.props.action === 'publish';
  }

  /** Runs one request at a time. The fields are disabled meanwhile, so an answer always belongs to the input. */
  async request(work, sending = false) {
    // The state changes only with the next drawing, which a second click may precede.
    if (this.isBusy) return;
    this.isBusy = true;
    const focused = document.activeElement;
    this.setState({ busy: true, sending, error: null, check: null, force: false });
    const result = await work().catch((e) => ({ error: e.message }));
    this.isBusy = false;
    // A control loses the focus while it is disabled.
    const refocus = () => this.dialog.current && (focused.disabled || !focused.isConnected ? this.dialog.current : focused).focus();
    this.setState({ ...result, busy: false, sending: false }, refocus);
  }

  load(base) {
    const { item: { name }, revision } = this.props;
    this.request(async () => {
      const answer = await post('api/config/values', this.isEditor ? { name, revision: base } : { name, revision, base });
      return { base, omitted: answer.omitted, rows: this.isEditor ? rebase(answer.rows, this.state.rows ?? []) : answer.rows };
    });
  }

  order() {
    const { item: { name }, action, revision } = this.props;
    const { base, rows, target, instances, percent, stages, bake } = this.state;
    if (target === 'named' && instances.length === 0) throw new Error('Choose at least one instance for the canary.');
    return {
      action, name, revision, base,
      ...(this.isEditor && fieldsOf(rows)),
      ...(target === 'named' && Object.fromEntries(instances.map((session) => ['instance:' + session, '']))),
      ...(target === 'share' && { percent }),
      ...(target === 'stages' && { stages, bake }),
    };
  }

  change = (change) => this.setState({ ...change, check: null, force: false, error: null });

  check = () => this.request(async () => ({ check: await post('api/config/check', this.order()) }));

  publish = (event) => {
    event.preventDefault();
    const { operator, reason, confirmed, force } = this.state;
    const { item, onSend } = this.props;
    this.request(async () => onSend({ ...this.order(), operator, reason, confirmed: confirmation(confirmed, item.name), force }), true);
  };

  /** The escape key must not discard edits that are not sent yet. */
  closed = () => {
    const { rows, sending } = this.state;
    if (this.isEditor && !sending && rows?.some(isChanged)) this.dialog.current?.showModal();
    else if (this.dialog.current) this.props.onClose();
  };

  render({ item, action, revision, title, onClose }, state) {
    const { rows, base, check, busy, sending, error, force } = state;
    const outdated = action && rows && !busy && base !== item.revision;
    const refused = check && check.reasons.length > 0;
    const inStages = state.target === 'stages';
    const obstacle = inStages && check?.hidesRestart
      && 'The page rolls out only values that all instances let it show. Publish a canary, or use the command line.';
    const blocked = !check || outdated || obstacle || (refused && !force);
    const field = (name) => ({ name, required: true, autocomplete: 'off', value: state[name], onInput: (e) => this.setState({ [name]: e.target.value }) });
    return html`<dialog class="config" ref=${this.dialog} aria-label=${title} tabindex="-1" onClose=${this.closed}>
      <form onSubmit=${this.publish} spellcheck=${false}>
        <h2>${item.name} · ${title}</h2>
        <p class="place">${this.props.place}</p>
        ${rows && html`<fieldset disabled=${busy}>
          ${!action && html`<select aria-label="Compare" value=${base ?? ''} onChange=${(e) => this.load(e.target.value || undefined)}>
            <option value="">All values</option>
            ${[...new Set([item.revision, ...item.history.map((each) => each.revision)])].filter((each) => each !== revision)
              .map((each) => html`<option key=${each} value=${each}>Difference from revision ${each}</option>`)}</select>`}
          ${this.isEditor
            ? html`<${Editor} rows=${rows} onChange=${(next) => this.change({ rows: next })} />`
            : html`<${Values} rows=${rows} base=${base} revision=${revision} />`}
          ${omitted(state.omitted)}
          ${action && html`<${Target} ...${state} action=${action} watchers=${item.watchers} onChange=${this.change} />
            <label>Your name <input ...${field('operator')} required=${false} maxlength="60" /></label>
            <div class="pair"><label>Reason, for the history <input ...${field('reason')} maxlength="200" /></label>
              <label><span>Type <code>${spelled(item.name)}</code> to confirm</span> <input ...${field('confirmed')} /></label></div>`}
        </fieldset>`}
        ${item.canary && (action === 'rollback' || (this.isEditor && force)) && html`<p class="note">This also ends canary ${item.canary.revision}.</p>`}
        ${outdated && html`<p class="note line">Revision ${item.revision} was published in the meantime.
          <button type="button" onClick=${() => this.load(item.revision)}>Continue from it</button></p>`}
        ${check && html`<${Answers} check=${check} obstacle=${obstacle} />`}
        ${busy && html`<p class=${sending ? 'note' : 'soft'} role="status">${sending ? ON_ITS_WAY : 'Waiting for the instances …'}</p>`}
        ${error && html`<p class="reason" role="alert">${error}</p>`}
        <footer>
          ${refused && !inStages && html`<${Option} checked=${force} onChange=${(chosen) => this.setState({ force: chosen })}>Force it despite the refusal<//>`}
          <button type="button" onClick=${() => onClose()}>${action && !sending ? 'Cancel' : 'Close'}</button>
          ${action && html`<button type="button" disabled=${!rows || busy || outdated} onClick=${this.check}>Check</button>
            <button class="danger" disabled=${!!blocked}>${inStages ? 'Begin the rollout' : VERBS[action]}</button>`}
        </footer>
      </form>
    </dialog>`;
  }
}
