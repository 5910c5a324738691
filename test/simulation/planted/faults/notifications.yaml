- name: noticesCountAgain
  bug: a notice counts the preempted tasks that an earlier notice has counted
  file: notifications/rules/events.ts
  text: total - (handled.preempted ?? 0)
  replacement: total
  scenario: untidy
  caughtBy: notices

- name: refusedNoticeIsDelivered
  bug: a notice that its receiver has refused is not sent again
  file: notifications/rules/answers.ts
  text: status >= 200 && status < 300
  replacement: status >= 200
  scenario: untidy

- name: addressHasNoPace
  bug: an address gets its requests without an interval
  file: notifications/addressQueues.ts
  text: INTERVAL_MS = 2_000
  replacement: INTERVAL_MS = 1
  scenario: untidy

- name: retryAfterIsIgnored
  bug: an address gets requests during the pause that it asked for
  file: notifications/addressQueues.ts
  text: failure?.pauseMs ?? 0
  replacement: '0'
  scenario: untidy

- name: loginsAreMixed
  bug: a notice is sent with the login of another receiver
  file: notifications/decideMessage.ts
  text: left.address.authorization === right.address.authorization
  replacement: 'true'
  scenario: untidy

- name: alertIsNotRepeated
  bug: Alertmanager gets an alert only once
  file: notifications/notificationController.ts
  text: outbox?.firing ?? []
  replacement: '[]'
  scenario: untidy

- name: skipsAreSilent
  bug: a CronJob reports no skipped time
  file: notifications/rules/events.ts
  text: if (count === 0) return {};
  replacement: return {};
  scenario: untidy
