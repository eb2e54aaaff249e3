/** Schemas for demos, with the fields that Confluent's connector has under the same names. */
import type { AvroJson } from './generator.js';

export interface Quickstart {
  readonly schema: AvroJson;
  /** The field that becomes the key. */
  readonly key: string;
  /** Whether the key has the type of its field. Otherwise it is text. */
  readonly hasTypedKey?: boolean;
}

const text = (regex: string): AvroJson => ({ type: 'string', 'arg.properties': { regex } });
const now: AvroJson = { type: 'long', 'arg.properties': { now: true } };
const oneOf = (...options: string[]): AvroJson => ({ type: 'string', 'arg.properties': { options } });
const range = (type: string, min: number, max: number): AvroJson => ({ type, 'arg.properties': { range: { min, max } } });
const counter = (type: string, start: number, step: number = 1): AvroJson => ({ type, 'arg.properties': { iteration: { start, step } } });
const timestamp: AvroJson = { type: 'long', logicalType: 'timestamp-millis' };
const address = text('192\\.0\\.2\\.[1-9][0-9]?');
const [firstName, lastName, city, state] = [text('First_[1-9]'), text('Last_[1-9]'), text('City_[1-9]'), text('State_[1-9]')];
const [shoe, customer] = [text('Shoe_[1-9][0-9]'), text('Customer_[1-9][0-9]')];
const statuses = { 200: 'OK', 302: 'Found', 404: 'Not Found', 405: 'Method Not Allowed', 500: 'Internal Server Error' };
const user = text('User_[1-9]');
const record = (name: string, fields: Readonly<Record<string, AvroJson>>, rules: object = {}): AvroJson => ({
  type: 'record',
  'arg.properties': rules,
  name,
  fields: Object.entries(fields).map(([fieldName, type]) => ({ name: fieldName, type })),
});
const keyedBy = (key: string, schema: AvroJson): Quickstart => ({ key, schema, hasTypedKey: true });

export const quickstarts: Readonly<Record<string, Quickstart>> = {
  users: {
    key: 'userid',
    schema: record('ksql.users', {
      registertime: now,
      userid: user,
      regionid: text('Region_[1-9]'),
      gender: { type: 'string', 'arg.properties': { options: ['MALE', 'FEMALE', 'OTHER'] } },
    }),
  },
  pageviews: { key: 'viewtime', schema: record('ksql.pageviews', { viewtime: now, userid: user, pageid: text('Page_[1-9][0-9]?') }) },
  orders: {
    key: 'orderid',
    schema: record('ksql.orders', {
      ordertime: now,
      orderid: { type: 'int', 'arg.properties': { iteration: { start: 0 } } },
      itemid: text('Item_[1-9][0-9]{0,2}'),
      orderunits: { type: 'double', 'arg.properties': { range: { min: 0.1, max: 10 } } },
      address: record('ksql.address', {
        city: text('City_[1-9][0-9]?'),
        state: text('State_[1-9][0-9]?'),
        zipcode: { type: 'long', 'arg.properties': { range: { min: 10_000, max: 99_999 } } },
      }),
    }),
  },
  stock_trades: {
    key: 'symbol',
    schema: record('ksql.StockTrade', {
      side: { type: 'string', 'arg.properties': { options: ['BUY', 'SELL'] } },
      quantity: { type: 'int', 'arg.properties': { range: { min: 1, max: 5_000 } } },
      symbol: { type: 'string', 'arg.properties': { options: ['ZBZX', 'ZJZZT', 'ZTEST', 'ZVV', 'ZVZZT', 'ZWZZT', 'ZXZZT'] } },
      price: { type: 'int', 'arg.properties': { range: { min: 5, max: 1_000 } } },
      account: text('[A-Z]{3}[0-9]{3}'),
      userid: user,
    }),
  },
  ratings: keyedBy(
    'rating_id',
    record('ksql.ratings', {
      rating_id: counter('long', 1),
      user_id: range('int', 1, 20),
      stars: range('int', 1, 6),
      route_id: range('int', 1, 10_000),
      rating_time: now,
      channel: oneOf('web', 'iOS', 'iOS-test', 'android'),
      message: oneOf('left on time', 'my bag took another route', 'friendly crew', 'the seat did not recline', 'would book again'),
    }),
  ),
  clickstream: keyedBy(
    'ip',
    record('clickstream.events', {
      ip: address,
      userid: range('int', 1, 40),
      remote_user: oneOf('-'),
      time: counter('string', 1, 10),
      _time: counter('long', 1, 10),
      request: text('GET /pages/[1-9] HTTP/1\\.1'),
      status: oneOf(...Object.keys(statuses)),
      bytes: text('[1-9][0-9]{2,3}'),
      referrer: oneOf('-'),
      agent: text('Browser/[1-9]\\.0'),
    }),
  ),
  clickstream_codes: keyedBy(
    'code',
    record(
      'clickstream.codes',
      { code: 'int', definition: 'string' },
      { options: Object.entries(statuses).map(([code, definition]) => ({ code: Number(code), definition })) },
    ),
  ),
  clickstream_users: keyedBy(
    'user_id',
    record('clickstream.users', {
      user_id: counter('int', 1),
      username: text('[a-z]{6}[0-9]{2}'),
      registered_at: now,
      first_name: firstName,
      last_name: lastName,
      city,
      level: oneOf('Silver', 'Gold', 'Platinum'),
    }),
  ),
  inventory: keyedBy(
    'id',
    record('ksql.inventory', { id: counter('long', 0), quantity: range('long', 0, 500), productid: counter('long', 0) }),
  ),
  product: keyedBy(
    'id',
    record('ksql.product', {
      id: counter('long', 0),
      name: text('Item_[1-9][0-9]{2}'),
      description: oneOf('small', 'medium', 'large'),
      price: range('double', 1, 200),
    }),
  ),
  purchases: keyedBy(
    'id',
    record('datagen.example.purchase', {
      id: counter('long', 0),
      item_type: oneOf('lamp', 'kettle', 'scarf', 'notebook'),
      quantity: range('long', 1, 10),
      price_per_unit: { type: 'bytes', logicalType: 'decimal', precision: 4, scale: 2, 'arg.properties': { range: { min: 2, max: 90 } } },
    }),
  ),
  transactions: keyedBy(
    'transaction_id',
    record('datagen.example.transactions', {
      transaction_id: counter('long', 1),
      card_id: range('long', 1, 30),
      user_id: user,
      purchase_id: counter('long', 0),
      store_id: range('int', 1, 10),
    }),
  ),
  stores: keyedBy('store_id', record('datagen.example.stores', { store_id: range('int', 1, 10), city, state })),
  credit_cards: keyedBy(
    'card_id',
    record('datagen.example.users', {
      card_id: range('int', 1, 30),
      card_number: range('long', 1e15, 1e15 + 1e6),
      cvv: range('int', 100, 1_000),
      expiration_date: text('0[1-9]/3[0-9]'),
    }),
  ),
  shoes: keyedBy(
    'id',
    record('shoes.shoe_product', {
      id: shoe,
      brand: text('Brand_[1-9]'),
      name: text('Model_[A-Z][1-9]'),
      sale_price: range('int', 2_000, 20_000),
      rating: range('double', 0, 5),
    }),
  ),
  shoe_customers: keyedBy(
    'id',
    record('shoes.shoe_customers', {
      id: customer,
      first_name: firstName,
      last_name: lastName,
      email: text('[a-z]{6}@example\\.com'),
      phone: text('555-01[0-9]{2}'),
      street_address: text('[1-9][0-9] Street_[1-9]'),
      state,
      zip_code: text('[0-9]{5}'),
      country: oneOf('United States'),
      country_code: oneOf('US'),
    }),
  ),
  shoe_orders: keyedBy(
    'order_id',
    record('shoes.shoe_orders', { order_id: counter('int', 1), product_id: shoe, customer_id: customer, ts: timestamp }),
  ),
  shoe_clickstream: keyedBy(
    'product_id',
    record('shoes.shoe_clickstream', {
      product_id: shoe,
      user_id: customer,
      view_time: range('int', 1, 180),
      page_url: text('https://shop\\.example/[a-z]{6}'),
      ip: address,
      ts: timestamp,
    }),
  ),
};
