# Spec of a MutatingAdmissionPolicy that changes `cpus: 0.5` to `cpus: "0.5"`. A CRD can allow "integer or string", not "any number".
failurePolicy: Ignore
reinvocationPolicy: Never
matchConstraints:
  resourceRules:
    - apiGroups: [mezzo.dev]
      apiVersions: ['*']
      operations: [CREATE, UPDATE]
      resources: [servicejobs, adhocjobs, cronjobs, quotas, reservations, frameworks]
# Limits failures of the policy to objects that the CRD would refuse anyway. In the first seconds of a new CRD the API server
# does not know its schema yet, and refuses objects in spite of `Ignore`.
matchConditions:
  - name: fraction
    expression: >-
      [
        object.spec.?template.?resources,
        object.spec.?jobTemplate.?spec.?template.?resources,
        object.spec.?resources,
        object.spec.?taskSize,
        object.spec.?guarantees,
        object.spec.?limits,
        object.spec.?tierLimits[?0].?limits,
        object.spec.?tierLimits[?1].?limits,
        object.spec.?tierLimits[?2].?limits
      ].exists(one, one.orValue({}).exists(name, type(one.value()[name]) == double)) ||
      object.spec.?pools.orValue([]).exists(pool, type(pool) != string &&
        [pool.?guarantees, pool.?limits].exists(one, one.orValue({}).exists(name, type(one.value()[name]) == double)))
variables:
  # Every map of amounts that users write, by its path. Those of a Quota's pools follow below.
  - name: amounts
    expression: >-
      {
        '/spec/template/resources': object.spec.?template.?resources,
        '/spec/jobTemplate/spec/template/resources': object.spec.?jobTemplate.?spec.?template.?resources,
        '/spec/resources': object.spec.?resources,
        '/spec/taskSize': object.spec.?taskSize,
        '/spec/guarantees': object.spec.?guarantees,
        '/spec/limits': object.spec.?limits,
        '/spec/tierLimits/0/limits': object.spec.?tierLimits[?0].?limits,
        '/spec/tierLimits/1/limits': object.spec.?tierLimits[?1].?limits,
        '/spec/tierLimits/2/limits': object.spec.?tierLimits[?2].?limits
      }
mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        variables.amounts.transformList(place, one, one.hasValue(), JSONPatch{
          op: 'replace',
          path: place,
          value: one.value().transformMap(name, amount, type(amount) == double ? string(amount) : amount)
        })
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        object.spec.?pools.orValue([]).transformList(index, pool, type(pool) != string && has(pool.guarantees), JSONPatch{
          op: 'replace',
          path: '/spec/pools/' + string(index) + '/guarantees',
          value: pool.guarantees.transformMap(name, amount, type(amount) == double ? string(amount) : amount)
        })
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        object.spec.?pools.orValue([]).transformList(index, pool, type(pool) != string && has(pool.limits), JSONPatch{
          op: 'replace',
          path: '/spec/pools/' + string(index) + '/limits',
          value: pool.limits.transformMap(name, amount, type(amount) == double ? string(amount) : amount)
        })
