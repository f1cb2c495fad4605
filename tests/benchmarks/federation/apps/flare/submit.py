"""Submits a job and waits for it: submit.py ADMIN_KIT SIZE ROUNDS [SCRIPT]"""
import os
import sys

from nvflare.fuel.flare_api.flare_api import new_secure_session
from nvflare.job_config.api import FedJob
from nvflare.job_config.script_runner import FrameworkType, ScriptRunner
from parts import Client, Server

job = FedJob(name="trivial", min_clients=4)
job.to_server(Server(int(sys.argv[2]), int(sys.argv[3])))
if sys.argv[4:]:  # in the client's own process, which is the faster way
    job.to_clients(ScriptRunner(sys.argv[4], framework=FrameworkType.NUMPY))
else:
    job.to_clients(Client(), tasks=["train"])
job.export_job("jobs")
session = new_secure_session("lab@example.org", sys.argv[1])
session.monitor_job(session.submit_job(os.path.abspath("jobs/trivial")))
session.close()
