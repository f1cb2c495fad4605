openapi: 3.0.3
info:
  title: Starling
  version: 1.0.0
  description: A swarm while it runs. `run` and `node` serve what is tagged watch, `serve` all.
security: [{token: []}, {}]
paths:
  /healthz:
    get: {tags: [watch], security: [], responses: {200: {description: The process lives.}}}
  /readyz:
    get:
      tags: [watch]
      security: []
      responses:
        200: {description: The queue answers; without one a round has closed.}
        default: {$ref: "#/components/responses/Refusal"}
  /metrics:
    get: {tags: [watch], responses: {200: {description: Jobs and refused requests for Prometheus.}}}
  /api/v1/events:
    get:
      tags: [watch]
      responses: {200: {description: What the page shows., content: {text/event-stream: {}}}}
  /api/v1/members:
    get:
      tags: [watch]
      responses:
        200:
          description: The nodes of a training of up to 1,024, and the workers.
          content: {application/json: {schema: {$ref: "#/components/schemas/Members"}}}
  /api/v1/rounds:
    get:
      tags: [watch]
      responses:
        200:
          description: The latest, up to 4,000.
          content: {application/json: {schema: {$ref: "#/components/schemas/Rounds"}}}
  /api/v1/model:
    get:
      tags: [watch]
      responses:
        200: {description: The last evaluated as safetensors., content: {application/octet-stream: {}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/predict:
    post:
      tags: [watch]
      requestBody:
        content:
          application/json:
            schema:
              required: [inputs]
              properties:
                inputs: {type: array, items: {type: array, items: {type: number}}}
                site: {type: string, description: The host whose unit factors apply.}
      responses:
        200:
          description: As `starling predict --json`; `warnings` names inputs far outside the training range.
          content: {application/json: {}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/training:
    get:
      tags: [watch]
      responses:
        200:
          description: The one that runs, or the last.
          content: {application/json: {schema: {$ref: "#/components/schemas/Training"}}}
    post:
      summary: Start the swarm file that is served, with some keys set; none that names a path or program.
      requestBody:
        content:
          application/json:
            schema: {properties: {set: {type: object}}, example: {set: {rounds.max: 50}}}
      responses:
        202: {description: It runs.}
        default: {$ref: "#/components/responses/Refusal"}
    patch:
      summary: Change the rule while it runs.
      requestBody:
        content:
          application/json:
            schema: {required: [rule], properties: {rule: {type: string}, byzantine: {type: integer}}}
      responses:
        200: {description: "`from_round` says when it takes effect."}
        default: {$ref: "#/components/responses/Refusal"}
    delete:
      responses: {200: {description: It has stopped; its model stays.}}
  /api/v1/jobs:
    get:
      responses: {200: {description: "`jobs`: the latest 1,000, in short."}}
    post:
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: "#/components/schemas/Job"}}
          multipart/form-data:
            schema:
              properties:
                wasm: {type: string, format: binary}
                input: {type: string, format: binary}
                metadata: {$ref: "#/components/schemas/Job"}
      responses:
        202:
          description: It is stored.
          content: {application/json: {schema: {properties: {id: {type: string}}}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/jobs/{id}:
    parameters: [{name: id, in: path, required: true, schema: {type: string}}]
    get:
      parameters:
        - {name: wait, in: query, schema: {type: string}, description: Up to 2 s for its end.}
      responses:
        200: {$ref: "#/components/responses/Status"}
        202: {$ref: "#/components/responses/Status"}
        206: {$ref: "#/components/responses/Status"}
        default: {$ref: "#/components/responses/Refusal"}
    delete:
      summary: Cancel it; forget one that has finished.
      responses:
        200: {$ref: "#/components/responses/Status"}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/content:
    post:
      requestBody: {content: {application/octet-stream: {}}}
      responses:
        201: {description: "`hash`: its SHA-256."}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/content/{hash}:
    get:
      parameters: [{name: hash, in: path, required: true, schema: {type: string}}]
      responses:
        200: {description: The bytes., content: {application/octet-stream: {}}}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/pointers:
    post:
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Signed"}}}}
      responses:
        201: {description: "`name`: PEER/NAME."}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/pointers/{peer}/{name}:
    get:
      parameters:
        - {name: peer, in: path, required: true, schema: {type: string}}
        - {name: name, in: path, required: true, schema: {type: string}}
      responses:
        200: {description: As it was signed.}
        default: {$ref: "#/components/responses/Refusal"}
  /api/v1/work:
    post:
      summary: All that a worker says; see docs/protocols/jobs.md.
      requestBody: {content: {application/json: {}}}
      responses:
        200: {description: Its next shard; or nothing after 2 s.}
        default: {$ref: "#/components/responses/Refusal"}
components:
  securitySchemes: {token: {type: http, scheme: bearer}}
  responses:
    Refusal:
      description: >-
        400 wrong content, 401 no token, 403 another origin or a bad signature, 404 nothing there,
        409 not now, 413 too large, 429 too often, 503 not ready, 507 no room.
      content:
        application/json: {schema: {properties: {error: {type: string}, message: {type: string}}}}
    Status:
      description: 202 awaiting_telemetry, 206 partial, 200 finished.
      content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}
  schemas:
    Job:
      type: object
      description: One of wasm_base64, wasm_hash, task and command. Limits are of each shard.
      additionalProperties: false
      properties:
        wasm_base64: {type: string, format: byte}
        wasm_hash: {type: string}
        entry: {type: string, default: run}
        task: {type: string, description: A native task of the workers.}
        command: {type: array, items: {type: string}, example: [run, swarm.yaml]}
        files: {type: object, additionalProperties: {type: string}, description: Hashes by name.}
        dataset: {type: array, items: {type: integer, format: int32}}
        input_base64: {type: string, format: byte}
        input_hash: {type: string}
        sums: {type: boolean, description: The input is a dataset in little-endian bytes.}
        record_bytes: {type: integer, description: Of an item; without it the input is not cut.}
        instructions: {type: integer, format: int64, default: 10000000000}
        memory_mb: {type: integer, default: 64, maximum: 2048}
        seconds: {type: integer, description: A minute by default; of a command a day.}
        redundancy: {type: integer, default: 1, maximum: 9}
        needs: {type: array, items: {type: string}}
        keep: {type: boolean}
    Status:
      properties:
        id: {type: string}
        status: {enum: [awaiting_telemetry, partial, completed, failed, cancelled]}
        task: {$ref: "#/components/schemas/Job"}
        items: {type: integer}
        total_sum: {type: integer, format: int64, nullable: true}
        missing_shards: {type: array, items: {type: integer}}
        breakdown: {type: array, items: {$ref: "#/components/schemas/Shard"}}
        seal: {$ref: "#/components/schemas/Signed"}
    Shard:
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
      properties: {statement: {type: string}, key: {type: string}, signature: {type: string}}
    Training:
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
    Rounds:
      properties:
        rounds:
          type: array
          items:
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
      properties:
        host: {type: string, description: The host that answers; empty in one process.}
        hosts:
          type: array
          items:
            properties:
              host: {type: string}
              state: {enum: [self, connected, indirect, disconnected, banned, free_seat]}
              nodes: {type: string, description: "Their numbers, such as 2 to 5."}
        nodes:
          type: array
          items:
            properties:
              node: {type: integer}
              host: {type: string}
              name: {type: string, description: "Of its agent, host or table."}
              state: {enum: [there, gone, kept_out, connected, banned, free]}
              counted: {type: number, description: 1 as in a plain mean; 0 not at all.}
              last_heard: {type: integer}
              examples: {type: integer}
        workers:
          type: array
          items:
            properties:
              id: {type: string}
              name: {type: string}
              state: {enum: [there, gone, kept_out]}
              cpu_percent: {type: number}
              free_mb: {type: number}
              load: {type: number}
              weight: {type: number}
              reputation: {type: number}
              capabilities: {type: array, items: {type: string}}
