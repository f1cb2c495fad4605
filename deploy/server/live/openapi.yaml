openapi: 3.0.3
info:
  title: Starling
  version: 1.2.0
  description: The REST API of a running swarm. `run` and `node` serve the operations tagged watch; `serve` serves all but those of a coordinator, hub or site. A hub also takes a member's token, from `starling federation token`.
servers: [{url: .}]
security: [{token: []}]
paths:
  /healthz:
    get:
      operationId: getHealth
      summary: Check that the process's actors answer.
      tags: [watch]
      security: []
      responses:
        200:
          description: They answer.
          content: {text/plain: {schema: {type: string}}}
        503: {$ref: "#/components/responses/Unavailable"}
        403: {$ref: "#/components/responses/Forbidden"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        default: {$ref: "#/components/responses/Refusal"}
  /readyz:
    get:
      operationId: getReadiness
      summary: Check that the server accepts jobs or, without a queue, that a round has closed.
      tags: [watch]
      security: []
      responses:
        200:
          description: It is ready.
          content: {text/plain: {schema: {type: string}}}
        403: {$ref: "#/components/responses/Forbidden"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Refusal"}
  /metrics:
    get:
      operationId: getMetrics
      summary: Get the metrics of jobs, workers and rejected requests.
      tags: [watch]
      security: [{token: []}, {}]
      responses:
        200:
          description: The metrics, in Prometheus' text format.
          content: {text/plain: {schema: {type: string}}}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/events:
    get:
      operationId: followEvents
      summary: Follow what the live page shows.
      tags: [watch]
      responses:
        200:
          description: An endless stream of the parts that have changed.
          content: {text/event-stream: {schema: {type: string}}}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/members:
    get:
      operationId: listMembers
      summary: List the hosts, the nodes of a training of up to 1,024, and the workers.
      tags: [watch]
      responses:
        200:
          description: The members.
          content: {application/json: {schema: {$ref: "#/components/schemas/Members"}}}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/rounds:
    get:
      operationId: listRounds
      summary: List the latest rounds, up to 4,000.
      tags: [watch]
      responses:
        200:
          description: The rounds.
          content: {application/json: {schema: {$ref: "#/components/schemas/Rounds"}}}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/model:
    get:
      operationId: getModel
      summary: Download the last evaluated model.
      tags: [watch]
      responses:
        200:
          description: The model, as safetensors.
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        404: {$ref: "#/components/responses/NotFound"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/predict:
    post:
      operationId: predict
      summary: Apply the last evaluated model to rows.
      tags: [watch]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/PredictionRequest"}}}
      responses:
        200:
          description: The same as `starling predict --json` prints.
          content: {application/json: {schema: {$ref: "#/components/schemas/Predictions"}}}
        400: {$ref: "#/components/responses/Invalid"}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        404: {$ref: "#/components/responses/NotFound"}
        409: {$ref: "#/components/responses/Conflict"}
        413: {$ref: "#/components/responses/TooLarge"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/training:
    get:
      operationId: getTraining
      summary: Get the state of the running training, or of the last.
      tags: [watch]
      responses:
        200:
          description: Its state.
          content: {application/json: {schema: {$ref: "#/components/schemas/Training"}}}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        default: {$ref: "#/components/responses/Refusal"}
    post:
      operationId: startTraining
      summary: Start the served swarm file, with some keys set. Keys that name a path or program are rejected.
      tags: [training]
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/TrainingRequest"}}}
      responses:
        202:
          description: It has started.
          content: {application/json: {schema: {type: object}}}
        400: {$ref: "#/components/responses/Invalid"}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        409: {$ref: "#/components/responses/Conflict"}
        413: {$ref: "#/components/responses/TooLarge"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        default: {$ref: "#/components/responses/Refusal"}
    patch:
      operationId: changeRule
      summary: Change the aggregation rule of the running training.
      tags: [training]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Rule"}}}
      responses:
        200:
          description: The rule is accepted.
          content: {application/json: {schema: {$ref: "#/components/schemas/RuleChange"}}}
        400: {$ref: "#/components/responses/Invalid"}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        409: {$ref: "#/components/responses/Conflict"}
        413: {$ref: "#/components/responses/TooLarge"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        default: {$ref: "#/components/responses/Refusal"}
    delete:
      operationId: stopTraining
      summary: Stop the training and keep its model.
      tags: [training]
      responses:
        200:
          description: It has stopped.
          content: {application/json: {schema: {type: object}}}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/jobs:
    get:
      operationId: listJobs
      summary: List the latest jobs, newest first.
      tags: [jobs]
      parameters:
        - name: status
          in: query
          description: List only the jobs with this status.
          schema: {$ref: "#/components/schemas/JobStatus"}
        - name: limit
          in: query
          description: The maximum number of jobs.
          schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}
      responses:
        200:
          description: The jobs.
          content: {application/json: {schema: {$ref: "#/components/schemas/JobList"}}}
        400: {$ref: "#/components/responses/Invalid"}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Refusal"}
    post:
      operationId: submitJob
      summary: Submit a job.
      tags: [jobs]
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/Job"}}
          multipart/form-data:
            schema:
              type: object
              additionalProperties: false
              properties:
                wasm: {type: string, format: binary}
                input: {type: string, format: binary}
                metadata: {$ref: "#/components/schemas/Job"}
            encoding: {metadata: {contentType: application/json}}
      responses:
        202:
          description: The job is stored.
          content: {application/json: {schema: {$ref: "#/components/schemas/JobId"}}}
          headers:
            Location: {description: The relative URL of its status., schema: {type: string}}
        400: {$ref: "#/components/responses/Invalid"}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        404: {$ref: "#/components/responses/NotFound"}
        413: {$ref: "#/components/responses/TooLarge"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        507: {$ref: "#/components/responses/StoreFull"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/jobs/{id}:
    parameters:
      - name: id
        in: path
        required: true
        description: A job's id, or a unique prefix of it.
        schema: {type: string}
    get:
      operationId: getJob
      summary: Get the status and results of a job.
      tags: [jobs]
      parameters:
        - name: wait
          in: query
          description: With any value or none, wait up to 2 s for the job to finish.
          schema: {type: string}
      responses:
        200:
          description: It has finished, and the status is sealed.
          content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}
        202:
          description: It waits for workers.
          content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}
        206:
          description: It is running.
          content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}
        400: {$ref: "#/components/responses/Invalid"}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        404: {$ref: "#/components/responses/NotFound"}
        409: {$ref: "#/components/responses/Conflict"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Refusal"}
    delete:
      operationId: cancelJob
      summary: Cancel a job, or delete a finished one.
      tags: [jobs]
      responses:
        200:
          description: Its last status.
          content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}
        400: {$ref: "#/components/responses/Invalid"}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        404: {$ref: "#/components/responses/NotFound"}
        409: {$ref: "#/components/responses/Conflict"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        507: {$ref: "#/components/responses/StoreFull"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/content:
    post:
      operationId: putContent
      summary: Store a module, input or file. The worker token suffices.
      tags: [content]
      requestBody:
        content: {application/octet-stream: {schema: {type: string, format: binary}}}
      responses:
        201:
          description: It is stored.
          content: {application/json: {schema: {$ref: "#/components/schemas/ContentHash"}}}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        413: {$ref: "#/components/responses/TooLarge"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        507: {$ref: "#/components/responses/StoreFull"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/content/{hash}:
    parameters:
      - name: hash
        in: path
        required: true
        schema: {$ref: "#/components/schemas/Hash"}
    get:
      operationId: getContent
      summary: Download stored content. The worker token suffices.
      tags: [content]
      responses:
        200:
          description: The bytes.
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        404: {$ref: "#/components/responses/NotFound"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/pointers:
    post:
      operationId: putPointer
      summary: Store a signed pointer to content.
      tags: [content]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Signed"}}}
      responses:
        201:
          description: It is stored.
          content: {application/json: {schema: {$ref: "#/components/schemas/PointerName"}}}
        400: {$ref: "#/components/responses/Invalid"}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        404: {$ref: "#/components/responses/NotFound"}
        409: {$ref: "#/components/responses/Conflict"}
        413: {$ref: "#/components/responses/TooLarge"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        507: {$ref: "#/components/responses/StoreFull"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/pointers/{peer}/{name}:
    parameters:
      - name: peer
        in: path
        required: true
        schema: {$ref: "#/components/schemas/Hash"}
      - name: name
        in: path
        required: true
        schema: {type: string}
    get:
      operationId: getPointer
      summary: Get a pointer.
      tags: [content]
      responses:
        200:
          description: The pointer, as it was signed.
          content: {application/json: {schema: {$ref: "#/components/schemas/Signed"}}}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        404: {$ref: "#/components/responses/NotFound"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/tickets:
    post:
      operationId: createTicket
      summary: Create a ticket that admits a worker without a token.
      tags: [workers]
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/TicketRequest"}}}
      responses:
        201:
          description: The ticket.
          content: {application/json: {schema: {$ref: "#/components/schemas/Ticket"}}}
        400: {$ref: "#/components/responses/Invalid"}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        413: {$ref: "#/components/responses/TooLarge"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/bans:
    get:
      operationId: listBans
      summary: List the banned workers.
      tags: [workers]
      responses:
        200:
          description: The bans.
          content: {application/json: {schema: {$ref: "#/components/schemas/BanList"}}}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/bans/{peer}:
    parameters:
      - name: peer
        in: path
        required: true
        description: The worker's peer id.
        schema: {$ref: "#/components/schemas/Hash"}
    put:
      operationId: banWorker
      summary: Disconnect a worker, and reject its key from now on.
      tags: [workers]
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/BanRequest"}}}
      responses:
        200:
          description: It is banned.
          content: {application/json: {schema: {$ref: "#/components/schemas/Ban"}}}
        400: {$ref: "#/components/responses/Invalid"}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        413: {$ref: "#/components/responses/TooLarge"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        507: {$ref: "#/components/responses/StoreFull"}
        default: {$ref: "#/components/responses/Refusal"}
    delete:
      operationId: liftBan
      summary: Lift a ban.
      tags: [workers]
      responses:
        200:
          description: It is no longer banned.
          content: {application/json: {schema: {$ref: "#/components/schemas/Ban"}}}
        400: {$ref: "#/components/responses/Invalid"}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        404: {$ref: "#/components/responses/NotFound"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        507: {$ref: "#/components/responses/StoreFull"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/connect:
    get:
      operationId: connectWorker
      summary: Open a worker's connection as a WebSocket.
      description: The worker needs either token, or a ticket in the handshake. See docs/protocols/http-channels.md.
      tags: [workers]
      security: []
      responses:
        101: {description: The connection is a WebSocket now.}
        426:
          description: The request has no Upgrade field.
          content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
        501:
          description: This build has no WebSocket.
          content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
        400: {$ref: "#/components/responses/Invalid"}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Refusal"}
    post:
      operationId: openSession
      summary: Open a worker's connection as a session of plain requests.
      description: The worker needs either token, or a ticket in the handshake. See docs/protocols/http-channels.md.
      tags: [workers]
      security: []
      responses:
        201:
          description: The id of the session.
          content: {text/plain: {schema: {type: string}}}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        413: {$ref: "#/components/responses/TooLarge"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/connect/{session}:
    parameters:
      - {name: session, in: path, required: true, schema: {type: string}}
      - name: offset
        in: query
        required: true
        description: The number of bytes that have been transferred in this direction.
        schema: {type: integer, minimum: 0}
    get:
      operationId: receiveFrames
      summary: Wait for the server's next frames.
      tags: [workers]
      security: []
      responses:
        200:
          description: The next bytes.
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        204: {description: There are none yet.}
        400: {$ref: "#/components/responses/Invalid"}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        404: {$ref: "#/components/responses/NotFound"}
        409: {$ref: "#/components/responses/Conflict"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Refusal"}
    post:
      operationId: sendFrames
      summary: Send the worker's next frames.
      tags: [workers]
      security: []
      requestBody:
        content: {application/octet-stream: {schema: {type: string, format: binary}}}
      responses:
        202:
          description: The server is behind. Send the same bytes again.
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        204: {description: The bytes are accepted.}
        400: {$ref: "#/components/responses/Invalid"}
        401: {$ref: "#/components/responses/NoToken"}
        403: {$ref: "#/components/responses/Forbidden"}
        404: {$ref: "#/components/responses/NotFound"}
        409: {$ref: "#/components/responses/Conflict"}
        413: {$ref: "#/components/responses/TooLarge"}
        429: {$ref: "#/components/responses/TooMany"}
        500: {$ref: "#/components/responses/Failed"}
        503: {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/agents:
    get:
      operationId: listAgents
      summary: List the agents, their bans and the size of their knowledge.
      tags: [coordinator]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {stats: {type: object}, agents: {type: array, items: {type: object}}, bans: {type: array, items: {type: object}}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/agents/tickets:
    post:
      operationId: inviteAgent
      summary: Create a ticket for an agent.
      tags: [coordinator]
      requestBody:
        content: {application/json: {schema: {type: object, properties: {role: {type: string}, seconds: {type: integer}, renew: {type: string}}}}}
      responses:
        201:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {ticket: {type: string}, id: {type: string}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/agents/bans/{peer}:
    parameters: [{name: peer, in: path, required: true, schema: {type: string}}]
    put:
      operationId: banAgent
      summary: Ban an agent.
      tags: [coordinator]
      requestBody:
        content: {application/json: {schema: {type: object, properties: {reason: {type: string}}}}}
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {id: {type: string}, reason: {type: string}}}}}
        default: {$ref: "#/components/responses/Refusal"}
    delete:
      operationId: liftAgentBan
      summary: Let a banned agent's folder return with a new ticket.
      tags: [coordinator]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {id: {type: string}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/agents/former-coordinators/{peer}:
    parameters: [{name: peer, in: path, required: true, schema: {type: string}}]
    put:
      operationId: adoptBans
      summary: Keep the bans that agents bring from a lost coordinator.
      tags: [coordinator]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {id: {type: string}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/agents/memories/{memory}:
    parameters: [{name: memory, in: path, required: true, schema: {type: string}}]
    delete:
      operationId: forgetMemory
      summary: Forget a memory.
      tags: [coordinator]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {id: {type: string}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/time:
    get:
      operationId: getHubTime
      summary: Get the hub's clock.
      tags: [hub]
      security: []
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {milliseconds: {type: integer}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/join:
    post:
      operationId: joinFederation
      summary: Join with a ticket and a new key.
      tags: [hub]
      security: []
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Signed"}}}
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {roster: {$ref: "#/components/schemas/Signed"}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/roster:
    put:
      operationId: putRoster
      summary: Merge a roster of the authority into the hub's. A removal is never undone.
      tags: [hub]
      security: []
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Signed"}}}
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {version: {type: integer}, roster: {$ref: "#/components/schemas/Signed"}, unmerged: {type: array, items: {$ref: "#/components/schemas/Signed"}}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/sites:
    get:
      operationId: listSites
      summary: List the sites and their data sets.
      tags: [hub]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {sites: {type: array, items: {$ref: "#/components/schemas/Site"}}, roster: {$ref: "#/components/schemas/Signed"}, unmerged: {type: array, items: {$ref: "#/components/schemas/Signed"}}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/runs:
    get:
      operationId: listRuns
      summary: List the runs that wait or run, and the latest others.
      tags: [hub]
      parameters:
        - {name: search, in: query, schema: {type: string}}
        - {name: project, in: query, schema: {type: string}}
        - {name: researcher, in: query, schema: {type: string}}
        - {name: dataset, in: query, schema: {type: string}}
        - {name: state, in: query, schema: {type: string}}
        - {name: kind, in: query, schema: {type: string}}
        - {name: before, in: query, schema: {type: string}}
        - {name: tag, in: query, schema: {type: array, items: {type: string}}}
        - {name: since, in: query, schema: {type: string, format: date}}
        - {name: until, in: query, schema: {type: string, format: date}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {runs: {type: array, items: {$ref: "#/components/schemas/Run"}}}}}}
        default: {$ref: "#/components/responses/Refusal"}
    post:
      operationId: submitRuns
      summary: Submit all of these plans, or none. Posting a plan again has no effect.
      tags: [hub]
      requestBody:
        required: true
        content: {application/json: {schema: {type: object, required: [plans], additionalProperties: false, properties: {tags: {type: array, items: {type: string}}, plans: {type: array, items: {$ref: "#/components/schemas/Signed"}}}}}}
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {runs: {type: array, items: {type: string}}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/runs/{run}:
    parameters: [{name: run, in: path, required: true, schema: {type: string, pattern: "^[0-9a-f]{1,40}$"}}]
    get:
      operationId: getRun
      summary: Get a run of your own or of your projects, with its plan, log and signed results.
      tags: [hub]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/runs/{run}/stop:
    parameters: [{name: run, in: path, required: true, schema: {type: string, pattern: "^[0-9a-f]{1,40}$"}}]
    post:
      operationId: stopRun
      summary: Stop a run.
      tags: [hub]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/runs/{run}/resume:
    parameters: [{name: run, in: path, required: true, schema: {type: string, pattern: "^[0-9a-f]{1,40}$"}}]
    post:
      operationId: resumeRun
      summary: Continue a run that was stopped, was denied or has failed.
      tags: [hub]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/runs/{run}/tags:
    parameters: [{name: run, in: path, required: true, schema: {type: string, pattern: "^[0-9a-f]{1,40}$"}}]
    post:
      operationId: tagRun
      summary: Add and remove tags of a run.
      tags: [hub]
      requestBody:
        content: {application/json: {schema: {type: object, additionalProperties: false, properties: {add: {type: array, items: {type: string}}, remove: {type: array, items: {type: string}}}}}}
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {$ref: "#/components/schemas/Run"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/runs/{run}/delete:
    parameters: [{name: run, in: path, required: true, schema: {type: string, pattern: "^[0-9a-f]{1,40}$"}}]
    post:
      operationId: deleteRun
      summary: Delete a run that has ended. The sites do so too if the body is a researcher's signed deletion.
      tags: [hub]
      requestBody:
        content: {application/json: {schema: {$ref: "#/components/schemas/Signed"}}}
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {id: {type: string}, state: {type: string}, at_sites: {type: boolean}, receipts: {type: object, description: "By site: its signed receipt, or null."}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/runs/{run}/deletion:
    parameters: [{name: run, in: path, required: true, schema: {type: string}}]
    get:
      operationId: getDeletion
      summary: Get the receipts of the sites that have deleted a run.
      tags: [hub]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {id: {type: string}, state: {type: string}, at_sites: {type: boolean}, receipts: {type: object, description: "By site: its signed receipt, or null."}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/runs/{run}/run.json:
    parameters: [{name: run, in: path, required: true, schema: {type: string, pattern: "^[0-9a-f]{1,40}$"}}]
    get:
      operationId: getRunFigures
      summary: Get a run's figures, evaluation, settings and data digests, as a fetched folder has them.
      tags: [hub]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {federation: {type: object}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/runs/{run}/rounds.csv:
    parameters: [{name: run, in: path, required: true, schema: {type: string, pattern: "^[0-9a-f]{1,40}$"}}]
    get:
      operationId: getRunRounds
      summary: Get a run's loss and accuracy by round.
      tags: [hub]
      responses:
        200:
          description: It has succeeded.
          content: {text/csv: {schema: {type: string}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/compare:
    get:
      operationId: compareRuns
      summary: Get the figures of up to 50 runs, and what differs between them.
      tags: [hub]
      parameters: [{name: run, in: query, required: true, schema: {type: array, items: {type: string}}}]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {runs: {type: array, items: {type: object}}, differences: {type: object, additionalProperties: {type: array, items: {type: string}}}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/projects:
    get:
      operationId: listProjects
      summary: List your projects.
      tags: [hub]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {projects: {type: array, items: {type: object, properties: {name: {type: string}, purpose: {type: string}, until: {type: string}, members: {type: array, items: {type: string}}}}}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/page:
    get:
      operationId: getHubPage
      summary: Get the HTML that the hub's page shows.
      tags: [hub]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {title: {type: string}, parts: {type: array, items: {type: array, items: {type: string}}}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/stored/{hash}:
    parameters: [{name: hash, in: path, required: true, schema: {type: string, pattern: "^[0-9a-f]{64}$"}}]
    get:
      operationId: hasPiece
      summary: Ask whether the hub has a piece of a file.
      tags: [hub]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {stored: {type: boolean}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/federation/content/{hash}:
    parameters: [{name: hash, in: path, required: true, schema: {type: string, pattern: "^[0-9a-f]{64}$"}}]
    get:
      operationId: getPiece
      summary: Get a piece of a file by its SHA-256.
      tags: [hub]
      responses:
        200:
          description: It has succeeded.
          content: {application/octet-stream: {schema: {type: string, format: binary}}}
        default: {$ref: "#/components/responses/Refusal"}
    put:
      operationId: putPiece
      summary: Store a piece of at most 4 MiB.
      tags: [hub]
      requestBody:
        required: true
        content: {application/octet-stream: {schema: {type: string, format: binary}}}
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {stored: {type: boolean}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/site:
    get:
      operationId: getSite
      summary: Get this site's data sets and runs, with what pending runs would disclose.
      tags: [site]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {$ref: "#/components/schemas/Site"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/site/page:
    get:
      operationId: getSitePage
      summary: Get the HTML that the site's page shows.
      tags: [site]
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {title: {type: string}, parts: {type: array, items: {type: array, items: {type: string}}}, requests: {type: array, items: {type: object}}, decisions: {type: object}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/site/runs/{run}/approve:
    parameters: [{name: run, in: path, required: true, schema: {type: string}}]
    post:
      operationId: approveRun
      summary: Approve a run or a sweep at this site.
      tags: [site]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                reason: {type: string, description: For the record. That of a denial also goes to the hub and the researcher.}
                seen: {type: string, description: From the page's `requests`. The decision is rejected if the request has changed since.}
                overrule: {type: array, items: {type: integer}, description: The entries of the record whose decisions this one contradicts.}
      responses:
        409: {$ref: "#/components/responses/Conflict"}
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {message: {type: string}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/site/runs/{run}/deny:
    parameters: [{name: run, in: path, required: true, schema: {type: string}}]
    post:
      operationId: denyRun
      summary: Deny or stop a run at this site.
      tags: [site]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                reason: {type: string, description: For the record. That of a denial also goes to the hub and the researcher.}
                seen: {type: string, description: From the page's `requests`. The decision is rejected if the request has changed since.}
                overrule: {type: array, items: {type: integer}, description: The entries of the record whose decisions this one contradicts.}
      responses:
        409: {$ref: "#/components/responses/Conflict"}
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {message: {type: string}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/site/runs/{run}/delete:
    parameters: [{name: run, in: path, required: true, schema: {type: string}}]
    post:
      operationId: deleteRunAtSite
      summary: Stop a run at this site, and delete its files.
      tags: [site]
      requestBody:
        content: {application/json: {schema: {type: object, properties: {reason: {type: string}}}}}
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {message: {type: string}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/site/code/{code}/revoke:
    parameters: [{name: code, in: path, required: true, schema: {type: string}}]
    post:
      operationId: revokeCode
      summary: Withdraw the approvals of code, by the first digits of its hash.
      tags: [site]
      requestBody:
        content: {application/json: {schema: {type: object, properties: {reason: {type: string}}}}}
      responses:
        200:
          description: It has succeeded.
          content: {application/json: {schema: {type: object, properties: {message: {type: string}}}}}
        default: {$ref: "#/components/responses/Refusal"}
components:
  securitySchemes: {token: {type: http, scheme: bearer}}
  responses:
    Invalid:
      description: The request is malformed, or a value is not accepted.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    NoToken:
      description: The token is missing or wrong.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    Forbidden:
      description: The origin, host, credential, signature or key is not accepted.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    NotFound:
      description: There is no such job, content, pointer, ban or model.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    Conflict:
      description: The request conflicts with the current state, or an id prefix is ambiguous.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    TooLarge:
      description: The request exceeds a size limit.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    TooMany:
      description: There are too many requests, unfinished jobs or workers. Try again later.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    Failed:
      description: The server has failed.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    Unavailable:
      description: The server is not ready, or its store is locked or full. Try again later.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    StoreFull:
      description: The store or its disk is full.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    Refusal:
      description: Any other rejection, such as 405 or 431.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
  schemas:
    Error:
      type: object
      required: [error, message]
      properties:
        error: {type: string, description: "The reason, as one word such as not_found."}
        message: {type: string}
    Hash: {type: string, pattern: "^[0-9a-f]{64}$", description: A content hash or a peer id.}
    Job:
      type: object
      description: It has one of wasm_base64, wasm_hash, task and command. The limits apply to each shard.
      additionalProperties: false
      example: {task: reverse, input_base64: YWJj}
      properties:
        wasm_base64: {type: string, format: byte}
        wasm_hash: {type: string}
        entry: {type: string, description: "The exported function. Default: run, or the only export that fits."}
        task: {type: string, description: A native task of the workers.}
        command: {type: array, items: {type: string}, example: [run, swarm.yaml]}
        files: {type: object, additionalProperties: {type: string}, description: Hashes by name.}
        dataset: {type: array, items: {type: integer, format: int32}}
        input_base64: {type: string, format: byte}
        input_hash: {type: string}
        sums: {type: boolean, description: The input is a dataset in little-endian bytes.}
        record_bytes: {type: integer, minimum: 0, description: The size of an item. Without it the input is not split.}
        instructions: {type: integer, format: int64, minimum: 1, default: 10000000000}
        memory_mb: {type: integer, minimum: 1, maximum: 2048, default: 64}
        seconds: {type: integer, minimum: 0, maximum: 2592000, description: "Default: a minute, and a day for a command."}
        redundancy: {type: integer, minimum: 1, maximum: 9, default: 1}
        needs: {type: array, items: {type: string}}
        keep: {type: boolean}
    JobId: {type: object, required: [id], properties: {id: {type: string}}}
    JobStatus: {type: string, enum: [awaiting_telemetry, partial, completed, failed, cancelled]}
    Reason: {type: string, description: Why the job waits or has failed. It is absent otherwise.}
    ReasonCode: {type: string, description: "The reason as one word, such as missing_capability or expired."}
    JobList:
      type: object
      required: [jobs]
      properties:
        jobs:
          type: array
          items:
            type: object
            required: [id, status, kind, items, items_done, seconds]
            properties:
              id: {type: string}
              status: {$ref: "#/components/schemas/JobStatus"}
              kind: {type: string, description: "wasm, or the name of its task or command."}
              items: {type: integer}
              items_done: {type: integer}
              seconds: {type: number, description: From its submission until now or until it finished.}
              created: {type: integer, format: int64, description: In milliseconds since 1970.}
              reason: {$ref: "#/components/schemas/Reason"}
              reason_code: {$ref: "#/components/schemas/ReasonCode"}
    Status:
      type: object
      required: [id, status, task, items, total_sum, missing_shards, breakdown]
      properties:
        id: {type: string}
        status: {$ref: "#/components/schemas/JobStatus"}
        created: {type: integer, format: int64, description: In milliseconds since 1970.}
        reason: {$ref: "#/components/schemas/Reason"}
        reason_code: {$ref: "#/components/schemas/ReasonCode"}
        task: {$ref: "#/components/schemas/Job"}
        items: {type: integer}
        total_sum: {type: integer, format: int64, nullable: true}
        missing_shards: {type: array, items: {type: integer}}
        breakdown: {type: array, items: {$ref: "#/components/schemas/Shard"}}
        seal: {$ref: "#/components/schemas/Signed"}
    Shard:
      type: object
      required: [shard, first, items, status, receipts]
      properties:
        shard: {type: integer}
        first: {type: integer}
        items: {type: integer}
        status: {type: string}
        sum: {type: integer}
        output_base64: {type: string, format: byte}
        error: {type: string}
        members: {type: array, items: {type: string}}
        receipts: {type: array, items: {$ref: "#/components/schemas/Signed"}}
    Signed:
      type: object
      required: [statement, key, signature]
      properties: {statement: {type: string}, key: {type: string, pattern: "^[0-9a-fA-F]{64}$"}, signature: {type: string, pattern: "^[0-9a-fA-F]{128}$"}}
    ContentHash: {type: object, required: [hash], properties: {hash: {$ref: "#/components/schemas/Hash"}}}
    PointerName: {type: object, required: [name], properties: {name: {type: string, description: PEER/NAME}}}
    TicketRequest:
      type: object
      additionalProperties: false
      properties:
        seconds: {type: integer, minimum: 1, maximum: 315360000, default: 86400, description: The validity period.}
    Ticket:
      type: object
      required: [ticket, id]
      properties:
        ticket: {type: string, description: It contains the worker's private key.}
        id: {$ref: "#/components/schemas/Hash"}
    BanRequest:
      type: object
      additionalProperties: false
      properties:
        reason: {type: string, maxLength: 200, default: by hand, description: One line without a number sign.}
    Ban:
      type: object
      required: [id]
      properties: {id: {$ref: "#/components/schemas/Hash"}, reason: {type: string}}
    BanList:
      type: object
      required: [bans]
      properties: {bans: {type: array, items: {$ref: "#/components/schemas/Ban"}}}
    PredictionRequest:
      type: object
      required: [inputs]
      additionalProperties: false
      properties:
        inputs:
          type: array
          minItems: 1
          description: Rows of one form. Objects keyed by column name, arrays of values or of encoded inputs, or texts. null is a missing value.
          items: {anyOf: [{type: object}, {type: array, items: {}}, {type: string}]}
        columns: {type: array, minItems: 1, items: {type: string}, description: The column name of each value in a row.}
        site: {type: string, description: The host whose unit factors apply.}
    Predictions:
      type: object
      required: [rows]
      properties:
        target: {type: string, nullable: true}
        classes: {type: array, items: {type: string}}
        rows:
          type: array
          items:
            type: object
            properties:
              predicted: {description: A class or a number.}
              probabilities: {type: array, items: {type: number}}
        warnings: {type: array, items: {type: string}, description: Reasons to doubt the answers.}
        remarks: {type: array, items: {type: string}, description: What was assumed.}
    TrainingRequest:
      type: object
      additionalProperties: false
      properties: {set: {type: object}}
      example: {set: {rounds.max: 50}}
    Rule:
      type: object
      required: [rule]
      additionalProperties: false
      properties: {rule: {type: string}, byzantine: {type: integer, minimum: 0}}
    RuleChange:
      type: object
      required: [from_round]
      properties: {from_round: {type: integer, description: The first round that uses the rule.}}
    Training:
      type: object
      properties:
        state: {type: string, description: "none, running, or why it has stopped."}
        detail: {type: string}
        name: {type: string}
        host: {type: string, description: The host that answers; empty in one process.}
        nodes: {type: integer}
        round: {type: integer}
        rounds_max: {type: integer}
        rounds_per_second: {type: number}
        loss: {type: number, nullable: true}
        accuracy: {type: number, nullable: true}
        bytes_sent: {type: integer}
        refused: {type: object, additionalProperties: {type: integer}}
        epsilon: {type: number, description: "In a private run, the privacy loss so far."}
        private: {type: boolean, description: With epsilon; false if the noise is seeded.}
    Rounds:
      type: object
      properties:
        rounds:
          type: array
          items:
            type: object
            properties:
              round: {type: integer}
              loss: {type: number, nullable: true}
              accuracy: {type: number, nullable: true}
              accepted: {type: integer}
              refused: {type: object, additionalProperties: {type: integer}}
              seconds: {type: number}
              bytes: {type: integer}
              metrics: {type: object, additionalProperties: {type: number}}
    Members:
      type: object
      properties:
        host: {type: string, description: The host that answers; empty in one process.}
        hosts:
          type: array
          items:
            type: object
            properties:
              host: {type: string}
              state: {type: string, enum: [self, connected, indirect, disconnected, banned, free_seat]}
              nodes: {type: string, description: "Their numbers, such as 2 to 5."}
        nodes:
          type: array
          items:
            type: object
            properties:
              node: {type: integer}
              host: {type: string}
              name: {type: string, description: "Of its agent, host or table."}
              state: {type: string, enum: [there, gone, kept_out, connected, banned, free]}
              counted: {type: number, description: 1 as in a plain mean; 0 not at all.}
              last_heard: {type: integer}
              examples: {type: integer}
        workers:
          type: array
          items:
            type: object
            properties:
              id: {type: string}
              name: {type: string}
              state: {type: string, enum: [there, gone, kept_out]}
              cpu_percent: {type: number}
              free_mb: {type: number}
              load: {type: number}
              weight: {type: number}
              reputation: {type: number}
              capabilities: {type: array, items: {type: string}}
    Site:
      type: object
      properties:
        name: {type: string}
        peer: {type: string}
        connected: {type: boolean}
        parallel_runs: {type: integer}
        version: {type: string}
        catalogue: {type: object, additionalProperties: {type: object, properties: {version: {type: string}, variables: {type: array, items: {type: object}}}}}
        projects: {type: object, additionalProperties: {type: object}}
        datasets: {type: object, additionalProperties: {type: object, properties: {budget: {type: number}, spent: {type: number}}}}
        runs: {type: array, items: {type: object}}
    Run:
      type: object
      properties:
        id: {type: string}
        name: {type: string}
        researcher: {type: string}
        project: {type: string}
        tags: {type: array, items: {type: string}}
        submitted: {type: integer, description: Milliseconds since 1970.}
        ended: {type: integer}
        started_from: {type: string}
        kind: {type: string, enum: [training, statistics, evaluation, check, client, flower]}
        dataset: {type: string}
        sites: {type: array, items: {type: string}}
        state: {type: string, enum: [waiting, running, finished, failed, denied, stopped]}
        reason: {type: string}
        round: {type: integer}
        curve: {type: array, items: {type: array, items: {type: number}}}
        phases: {type: object, additionalProperties: {type: number}}
        slowest: {type: string}
        log: {type: array, items: {type: array, items: {}}}
        plan: {$ref: "#/components/schemas/Signed"}
        results: {type: object, additionalProperties: {$ref: "#/components/schemas/Signed"}}
        site_reasons: {type: object, additionalProperties: {type: string}}
