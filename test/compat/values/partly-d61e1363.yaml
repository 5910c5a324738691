# Applied over partly.yaml: a journal in PostgreSQL, which excludes the store of on-d61e1363.yaml.
journal: {secret: journal-secret, port: 15432}
networkPolicy: {enabled: true}
