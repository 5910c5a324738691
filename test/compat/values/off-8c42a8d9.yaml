# Applied over off.yaml.
guests: {gate: none}
