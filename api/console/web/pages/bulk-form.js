// The fields of a new bulk job. They follow its action, and where its rows come from.
/** @import {Child} from '../lib/dom.js' */
/** @import {Params} from '../lib/types.js' */
import { categoryField, debtChoice } from '../actions/money.js';
import { FILE_COLUMNS, localTime, spanOf } from '../lib/bulk-request.js';
import { OPERATIONS } from '../lib/bulk.js';
import { currencyCodes, principalIds, weightsIds } from '../lib/catalogue.js';
import { div, fill, h } from '../lib/dom.js';
import { VERSIONS } from '../lib/exceptions.js';
import { session } from '../lib/session.js';
import { titleOf } from '../lib/statement-words.js';
import { label } from '../lib/text.js';
import { zone } from '../lib/time.js';
import { NAME_PATTERN, checkbox, field, input, reasonField, select } from '../ui/form.js';
import { DECIMAL_MARKS, ENCODINGS } from '../ui/upload.js';
import { card, fold, muted } from '../ui/widgets.js';

/** @type {Record<string, string | undefined>} By operation: the rows that need no file. */
const SELECTIONS = {
  void: 'A provider’s wins',
  release: 'A provider’s held wins',
  resolve: 'A provider’s voided plays',
  lock: 'A provider’s winners',
};

const WINS = 'A CSV file with the columns Player, Currency, Amount and ID, which is the win’s.';
const PLAYERS = 'A CSV file with the column Player.';

/** @type {Params} */
const FILES = {
  void: WINS,
  release: WINS,
  resolve: 'The exceptions report as CSV, with only the plays that continued after a void.',
  correction: 'A CSV file with the columns Player, Currency and Amount, and optionally Reference. A negative amount is a debit.',
  bonus: 'A CSV file with the columns Player, Currency and Amount, and optionally Reference.',
  lock: PLAYERS,
  unlock: PLAYERS,
};

/** @param {string[]} currencies */
function formatOptions(currencies) {
  /** @type {(name: string, placeholder?: string) => HTMLElement} */
  const typed = (name, placeholder = 'Automatic') => field(titleOf(name), input(name, { placeholder }));
  return fold('Format options', div('fields',
    field(titleOf('currency'), select('currency', [['', 'None'], ...currencies])),
    typed('ignore', 'First|Second'),
    FILE_COLUMNS.map((name) => field(`${label(name)} column`, input(`${name}_column`, { placeholder: label(name) }))),
    field(titleOf('decimal'), select('decimal', [['', 'Automatic'], ...DECIMAL_MARKS])),
    field(titleOf('literal_ids'), select('literal_ids', [['', 'Automatic'], ['true', 'Exactly as written']])),
    typed('separator'),
    field(titleOf('encoding'), select('encoding', ENCODINGS)),
    typed('header_line')));
}

/** @param {string[]} weights */
const bonusFields = (weights) => div('fields',
  field('Wagering', input('wagering', { type: 'number', required: true, min: 0, max: 200 }), 'Times the amount.'),
  field('Days', input('days', { type: 'number', required: true, min: 1, max: 366, value: 30 }), 'Until it expires.'),
  field('Spend first', select('spend', [['cash_first', 'Cash'], ['bonus_first', 'Bonus funds']])),
  field('Stakes that count', select('counts', [['bonus', 'Bonus funds'], ['all', 'All']])),
  field('A withdrawal', select('on_withdrawal', [['forfeit', 'Forfeits it'], ['keep', 'Keeps it']])),
  field('Game weights', select('weights', [['', 'None'], ...weights])),
  field('Campaign', input('campaign', { placeholder: 'None', pattern: NAME_PATTERN })));

function versionField() {
  const control = select('version', [['', 'Choose…'], ...Object.entries(VERSIONS).map(([code, { name }]) => [code, name])], undefined, { required: true });
  const effect = muted('');
  control.addEventListener('change', () => fill(effect, VERSIONS[control.value]?.effect));
  return [field('Version', control), effect];
}

/**
 * @param {string} name
 * @param {string} [value]
 */
const timeInput = (name, value) => input(name, { type: 'datetime-local', step: 1, required: true, max: '2999-12-31T00:00', value });

/**
 * Each field is made once, so that it keeps its value while another action is chosen.
 * @param {Params} params May have `operation`, `held`, a `queue` to cover, or the job `of` whose rows to take.
 * @returns {Promise<Child>}
 */
export async function jobFields(params) {
  const [providers, currencies, weights, span] =
    await Promise.all([principalIds('provider'), currencyCodes(), weightsIds(), params.queue ? spanOf(params.queue) : params]);
  const own = session()?.scopes;
  const offered = Object.entries(OPERATIONS).filter(([, { scopes }]) => !own || scopes.some((scope) => own.includes(scope)));
  const operation = select('operation', offered.map(([code, { title }]) => [code, title]), params.operation);
  const source = select('source', []);
  const provider = field('Provider', select('provider', [['', 'Choose…'], ...providers], span.provider, { required: true }), 'A job has one provider.');
  const game = field('Game', input('game', { placeholder: 'All games' }), 'Its ID, as the provider sends it.');
  const period = div('fields times',
    field('From', timeInput('from', span.from), `In ${zone()}.`),
    field('To', timeInput('to', localTime(Date.now())), 'This second is left out.'));
  const held = checkbox('Only wins that are still held', 'held', params.held === 'true');
  const [picker, columns, options] = [field('File', input('file', { type: 'file', required: true })), muted(''), formatOptions(currencies)];
  /** @type {Record<string, Child>} */
  const terms = { resolve: versionField(), correction: [categoryField(), debtChoice()], bonus: bonusFields(weights) };
  const [rowFields, termFields] = [div('slot'), div('slot')];

  function showRows() {
    const namesEntries = ['void', 'release', 'resolve'].includes(operation.value);
    fill(columns, FILES[operation.value]);
    if (source.value === 'select') fill(rowFields, div('fields', provider, operation.value !== 'resolve' && game), period, operation.value === 'void' && held);
    else if (source.value === 'file') fill(rowFields, namesEntries && provider, picker, columns, options);
    else fill(rowFields, h('input', { type: 'hidden', name: 'of', value: params.of }));
  }

  function showOperation() {
    const sources = { job: params.of && operation.value === 'unlock' && `The players that ${params.of} has locked`, select: SELECTIONS[operation.value], file: 'A file' };
    fill(source, Object.entries(sources).map(([value, text]) => text && h('option', { value }, text)));
    fill(termFields, terms[operation.value]);
    showRows();
  }

  operation.addEventListener('change', showOperation);
  source.addEventListener('change', showRows);
  showOperation();
  return [
    card('Job', div('padded stack',
      div('fields',
        field('Action', operation),
        field('Name', input('id', { required: true, pattern: NAME_PATTERN, placeholder: 'Such as ticket-4711' }),
          'One word that no other job has.')),
      termFields,
      reasonField())),
    card('Rows', div('padded stack', field('Take the rows from', source), rowFields)),
  ];
}
