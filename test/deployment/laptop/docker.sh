#!/bin/bash
# The docker command of an imitated laptop. `compose up` puts every service into the virtual machine, whose settings LAPTOP_SERVICE has.
unset LD_PRELOAD
words=("$@")
for i in "${!words[@]}"; do
  if [[ $1 == compose && ${words[i]} == up ]]; then
    services=$("$LAPTOP_DOCKER" "${words[@]:0:i}" config --services) || exit
    {
      echo "services:"
      for service in $services; do echo "  $service: $LAPTOP_SERVICE"; done
    } >"$HOME/virtual-machine.yaml"
    exec "$LAPTOP_DOCKER" "${words[@]:0:i}" -f "$HOME/virtual-machine.yaml" "${words[@]:i}"
  fi
done
exec "$LAPTOP_DOCKER" "$@"
