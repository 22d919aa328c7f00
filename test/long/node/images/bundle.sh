#!/bin/bash
# Builds an image with Node.js and the built program, for a test that has no network for the Dockerfile.
# Usage: bundle.sh WORKSPACE IMAGE
# shellcheck source-path=SCRIPTDIR
source "$(dirname "$0")/functions.sh"
begin_image
add_program "$workspace/bin/node" /node
cp dist/{start,audit-policy-operator,ship}.mjs "$root/"
commit_image "$2" --entrypoint '["/node", "/start.mjs"]'
export_image "$2"
