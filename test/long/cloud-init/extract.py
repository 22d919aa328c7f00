"""Reads user data, one JSON string per line, and prints the first file that cloud-init would write, or null.

Only cloud-init's template and YAML code runs. No data source is read, and no module is executed.
"""

import json
import logging
import sys

from cloudinit import safeyaml, util
from cloudinit.config.cc_write_files import canonicalize_extraction, extract_contents
from cloudinit.handlers.jinja_template import render_jinja_payload

logging.disable()


def extract(user_data):
    config = util.load_yaml(render_jinja_payload(user_data, "user-data", {}))
    if config is None:
        return None
    # cloud-init stores the configuration, and reads it again in a later stage.
    file = util.load_yaml(safeyaml.dumps(config))["write_files"][0]
    content = extract_contents(file["content"], canonicalize_extraction(file.get("encoding")))
    return util.decode_binary(content)


for line in sys.stdin.buffer:
    print(json.dumps(extract(json.loads(line))))
