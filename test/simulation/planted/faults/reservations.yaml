- name: reservesUsedRoom
  bug: a new Reservation takes room that tasks use
  file: reservations/bindReservations.ts
  text: if (!kept) return unused;
  replacement: if (!kept) return open ?? {};
  scenario: untidy

- name: reservationLeavesClosedAgent
  bug: a Reservation is bound anew each time, so it leaves an agent that is cordoned
  file: reservations/bindReservations.ts
  text: consider(agent, true)
  replacement: consider(agent, false)
  scenario: untidy
- name: reservationBindsClosedNode
  bug: a new reservation is bound to a cordoned or frozen node
  file: reservations/bindReservations.ts
  text: 'agent.closed !== undefined && !wasHere && !isPromised(reservation)'
  replacement: 'isDown(agent) && !wasHere && !isPromised(reservation)'
  scenario: swarm
