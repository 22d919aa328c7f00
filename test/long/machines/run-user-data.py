"""Runs user data with cloud-init's own code. Usage: run-user-data.py FILE

The file and the host name are the only inputs. No data source is loaded, so nothing looks for a metadata service.
"""

import os
import socket
import sys

from cloudinit import safeyaml, util
from cloudinit.config.cc_write_files import write_files
from cloudinit.handlers.jinja_template import render_jinja_payload

instance_data = {"ds": {"meta_data": {"local_hostname": socket.gethostname()}}}
with open(sys.argv[1], encoding="utf-8") as file:
    config = util.load_yaml(render_jinja_payload(file.read(), file.name, instance_data))
# cloud-init stores the configuration, and reads it again in a later stage.
config = util.load_yaml(safeyaml.dumps(config))
if set(config) != {"write_files", "runcmd"}:
    sys.exit(f"only write_files and runcmd are supported, but the user data has {sorted(config)}")

write_files("write_files", config["write_files"], "root:root")
os.execvp("sh", ["sh", "-c", util.shellify(config["runcmd"])])
