import * as fc from 'fast-check';
import { allow, readReview, deny, writeReview } from '../../../../src/operator/webhook/review.ts';

const REQUEST = {
  uid: 'u',
  operation: 'UPDATE',
  kind: { group: 'g', version: 'v1', kind: 'K' },
  namespace: 'n',
  name: 'x',
  object: { a: 1, metadata: { name: 'x' } },
  oldObject: { a: 0, metadata: { name: 'x' } },
};
const review = (request: unknown) => ({
  apiVersion: 'admission.k8s.io/v1',
  kind: 'AdmissionReview',
  request,
});

test('parses a valid AdmissionReview', () =>
  expect(readReview(review(REQUEST))).toEqual({ ...REQUEST, kind: 'g/K' }));

test('for a deletecollection request, the name is taken from oldObject', () => {
  const request = { ...REQUEST, operation: 'DELETE', name: '', object: null };
  expect(readReview(review(request))?.name).toBe('x');
});

test.each([
  ['an unsupported version', { ...review(REQUEST), apiVersion: 'admission.k8s.io/v1beta1' }],
  ['the wrong kind', { ...review(REQUEST), kind: 'Status' }],
  ['no request', review(undefined)],
  ['no uid', review({ ...REQUEST, uid: '' })],
  ['an unsupported operation', review({ ...REQUEST, operation: 'CONNECT' })],
  ['an update without the object', review({ ...REQUEST, object: null })],
  ['an update without the old object', review({ ...REQUEST, oldObject: undefined })],
  ['a deletion without the object', review({ ...REQUEST, operation: 'DELETE', oldObject: null })],
])('rejects an AdmissionReview with %s', (_, body) => expect(readReview(body)).toBeUndefined());

test('readReview does not throw for any JSON value', async () => {
  await fc.assert(fc.property(fc.jsonValue(), (value) => void readReview(review(value))));
  await fc.assert(fc.property(fc.jsonValue(), (value) => expect(readReview(value)).toBeUndefined()));
});

test('the response carries the UID of the request', () => {
  expect(writeReview('u', allow())).toEqual({
    apiVersion: 'admission.k8s.io/v1',
    kind: 'AdmissionReview',
    response: { uid: 'u', allowed: true },
  });
  expect(writeReview('u', deny('no'))).toMatchObject({
    response: { uid: 'u', allowed: false, status: { code: 403, reason: 'Forbidden', message: 'no' } },
  });
  expect(writeReview('u', allow(['careful']))).toMatchObject({ response: { warnings: ['careful'] } });
});
