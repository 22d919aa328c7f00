import { blankArguments, blankQuery } from '../../../../src/logs/redaction/passwords.ts';

/** In these commands, a bar separates the arguments, and `HUSH` is the password. */
const split = (command: string) => command.split(' │ ');

test.each([
  'env │ PGPASSWORD=HUSH │ psql │ shop',
  'tool │ --token=HUSH │ delete',
  'tool │ -q │ --api-key │ HUSH │ delete',
  'kubectl │ create │ secret │ generic │ db │ --from-literal=password=HUSH',
  'java │ -Dspring.datasource.password=HUSH │ -jar │ app.jar',
  'sh │ -c │ export AWS_SECRET_ACCESS_KEY=HUSH; aws s3 ls',
  "sh │ -c │ MYSQL_PWD='HUSH' mysql shop",
  'sh │ -c │ vault login --token "HUSH" && vault kv list',
  'sh │ -c │ TOKEN=HUSH; curl -H "Authorization: Bearer $TOKEN" host',
  "sh │ -c │ curl -H 'X-Api-Key: HUSH' host",
  'curl │ -H │ Authorization: Bearer HUSH │ host',
  'curl │ -d │ {"user":"app","password":"HUSH"} │ host',
  'curl │ https://host/page?access_token=HUSH&size=3',
  'psql │ postgresql://app:HUSH@db/shop',
  'redis-cli │ -u │ redis://:HUSH@cache:6379',
  'git │ clone │ https://HUSH@git.example/shop.git',
  "psql │ -c │ ALTER USER app PASSWORD 'HUSH'",
  'app │ --db.password │ HUSH',
  'app │ --encryption-key=HUSH',
  'app │ --dsn=root:HUSH@tcp(db:3306)/shop',
  "mysql │ -e │ CREATE USER app IDENTIFIED BY 'HUSH'",
  'sh │ -c │ curl -sH "Authorization: Api-Token HUSH" host',
  'sh │ -c │ cd $PWD; mysql --password \\\n\t HUSH shop',
  'curl │ -d │ {\n  "password": "HUSH"\n}',
  'app │ Server=db;Pwd=HUSH;Database=shop',
])('%s loses only its password', (command) => {
  expect(blankArguments(split(command.replace('HUSH', 'c2Vj-1!+*')))).toEqual(
    split(command.replace('HUSH', 'REDACTED')),
  );
});

test.each([
  ['env │ A=b │ PGPASSWORD=HUSH │ psql', 'a b;$(c)&"'],
  ['tool │ --password=HUSH', 'Pa$$w0rd,"x'],
  ['psql │ postgres://app:HUSH@db/shop', 'p@$$,w'],
  ['psql │ postgres://app:HUSH@db/shop', 'a/b#c?d'],
  ["sh │ -c │ cd /; PGPASSWORD='HUSH' psql", 'a,b$c'],
  ['sh │ -c │ cd /; PGPASSWORD="HUSH" psql', 'a,b'],
])('%s loses the whole password %s', (command, password) => {
  expect(blankArguments(split(command.replace('HUSH', () => password)))).toEqual(
    split(command.replace('HUSH', 'REDACTED')),
  );
});

test.each([
  ...[';', '&&', '|', '\n', ' ', '\t', '$(', '`', '>', '<(', '${x:='].map(
    (end) => `sh │ -c │ token=a${end}reboot`,
  ),
  'sh │ -c │ TOKEN= reboot',
  'sh │ -c │ TOKEN=$(reboot)',
  'sh │ -c │ TOKEN=reboot; $TOKEN',
  'sh │ -c │ TOKEN=reboot; eval "${TOKEN}"',
  "sh │ -c │ echo 'token=';reboot;''",
  'sh │ -c │ env token=a$IFS/sbin/reboot',
  'bash │ -c │ env {a=b,token=c,reboot}',
  'sh │ -c │ a=--token reboot',
  'sh │ -c │ a=token: reboot',
  'sh │ -c │ > --token reboot',
  'sh │ -c │ --token=a;reboot',
  'sh │ -c │ a://b:c;reboot;@',
  'env │ -u │ --token │ reboot',
  'env │ TOKEN=a │ reboot',
  'env │ TOKEN=reboot │ sh │ -c │ printenv TOKEN | sh',
  'cat │ -- │ -pass │ /reboot',
  'curl │ https://reboot.example#@other.example',
])('%j does not hide its command', (command) => {
  expect(blankArguments(split(command)).join()).toContain('reboot');
});

test.each([
  'app │ --password=$(DB_PASSWORD)',
  'app │ --password-file=/etc/password │ --automount-token=false',
  'psql │ --no-password │ shop',
  'mysql │ --password │ --host=db',
  'kubectl │ get │ secret │ db',
  'psql │ postgres://app@db:5432/shop',
  'skopeo │ inspect │ docker://nginx:1@sha256:0a',
  'curl │ https://host:8080/users/jane@example.com',
  'a\0b │ c',
])('%j has no password', (command) => {
  expect(blankArguments(split(command))).toEqual(split(command));
});

test.each([
  [
    '/exec?command=env&command=PGPASSWORD%3Da&command=psql',
    '/exec?command=env&command=PGPASSWORD%3DREDACTED&command=psql',
  ],
  ['/exec?command=--token&tty=%74rue&command=a', '/exec?command=--token&tty=%74rue&command=REDACTED'],
  ['/run?cmd=TOKEN%3Da+ls', '/run?cmd=TOKEN%3DREDACTED+ls'],
  ['/proxy/page?API_KEY=a%26b&size=3', '/proxy/page?API_KEY=REDACTED&size=3'],
  ['/proxy/probe?target=mysql://app:a@db', '/proxy/probe?target=mysql%3A%2F%2Fapp%3AREDACTED%40db'],
])('the address %s loses its password', (uri, expected) => {
  expect(blankQuery(uri)).toBe(expected);
});

test.each([
  '/secrets?labelSelector=token%3Dshop&fieldSelector=secret%3Da',
  '/exec?command=sh&command=-c&command=;+--token&command=reboot',
  '/exec?command=sh&command=-c&command=%zz+--token&command=reboot',
  '/exec?cmd=--token&command=reboot',
  '/exec?x=/env/"name":"","value":"&command=reboot',
])('the address %s stays', (uri) => {
  expect(blankQuery(uri)).toBe(uri);
});
