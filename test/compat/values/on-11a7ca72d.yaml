# Applied over on-12068233.yaml: the values that 11a7ca72d added.
image:
  acceptFor: 0.5.0
operator:
  sharing: {halfLifeSeconds: 86401}
logUrl: https://log-url.test/{namespace}/{pod}
