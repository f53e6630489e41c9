// Stands in for Envoy in the lab. It connects to the agent with the address and token of its bootstrap, speaks delta
// xDS, prints what it receives, and opens the ports of its listeners. It forwards no connection. It rejects a port
// or a file that it can't open, and its admin port answers as in tests/engine/envoy-answers.txt.
//
//   node envoy.js --compile             translates Envoy's protocol files, once
//   node envoy.js --config-path FILE    as `consul connect envoy` starts it
const fs = require("fs");
const http = require("http");
const { once } = require("events");
const net = require("net");
const path = require("path");
const grpc = require("@grpc/grpc-js");
const protobuf = require("protobufjs");

const COMPILED = path.join(__dirname, "protocol.json");
const CLUSTERS = "type.googleapis.com/envoy.config.cluster.v3.Cluster";
const ENDPOINTS = "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment";
const LISTENERS = "type.googleapis.com/envoy.config.listener.v3.Listener";
const SECRETS = "type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret";
const METHOD = "/envoy.service.discovery.v3.AggregatedDiscoveryService/DeltaAggregatedResources";

function compile() {
    const modules = path.join(__dirname, "node_modules");
    const directories = ["envoy-api", "xds", "googleapis", "protoc-gen-validate"]
        .map((name) => path.join(modules, "@grpc/grpc-js-xds/deps", name))
        .concat(path.join(modules, "protobufjs"));
    const root = new protobuf.Root();
    root.resolvePath = (_, file) => directories.map((top) => path.join(top, file)).find(fs.existsSync) ?? file;
    const files = [
        "service/discovery/v3/ads",
        "config/cluster/v3/cluster",
        "config/endpoint/v3/endpoint",
        "config/listener/v3/listener",
        "extensions/filters/network/rbac/v3/rbac",
        "extensions/transport_sockets/tls/v3/tls",
    ];
    root.loadSync(files.map((name) => `envoy/${name}.proto`), { keepCase: true });
    fs.writeFileSync(COMPILED, JSON.stringify(root.toJSON()));
}

function readKey(certificate) {
    if (certificate?.private_key.filename) fs.readFileSync(certificate.private_key.filename);
}

class Proxy {
    constructor(bootstrap) {
        this.bootstrap = bootstrap;
        this.protocol = protobuf.Root.fromJSON(JSON.parse(fs.readFileSync(COMPILED)));
        this.listeners = new Map();
        this.listenerErrors = [];
        this.rejected = { [CLUSTERS]: 0, [LISTENERS]: 0, [SECRETS]: 0 };
        this.updates = Promise.resolve();
        const { address, port_value } = bootstrap.admin.address.socket_address;
        http.createServer((request, response) => this.answer(request, response)).listen(port_value, address);
    }

    answer(request, response) {
        const describe = ([name, server]) => `${name}::${server.address().address}:${server.address().port}`;
        const pages = {
            "/ready": ["LIVE"],
            "/listeners": [...this.listeners].map(describe),
            "/config_dump": [JSON.stringify({ configs: this.listenerErrors }, null, 1)],
            "/stats": [
                `cluster_manager.cds.update_rejected: ${this.rejected[CLUSTERS]}`,
                `control_plane.connected_state: ${Number(this.isConnected)}`,
                `listener_manager.lds.update_rejected: ${this.rejected[LISTENERS]}`,
                `sds.key.update_rejected: ${this.rejected[SECRETS]}`,
            ],
        };
        for (const line of pages[request.url.split("?")[0]] ?? []) response.write(`${line}\n`);
        response.end();
    }

    connect() {
        const agent = this.bootstrap.static_resources.clusters.find((cluster) => cluster.name === "local_agent");
        if (agent.transport_socket) throw new Error("The bootstrap asks for TLS, which this stand-in lacks.");
        const target = agent.loadAssignment.endpoints[0].lbEndpoints[0].endpoint.address.socket_address;
        const metadata = new grpc.Metadata();
        for (const service of [this.bootstrap.dynamic_resources.ads_config.grpc_services].flat())
            for (const { key, value } of service.initial_metadata ?? []) metadata.set(key, value);
        const request = this.protocol.lookupType("envoy.service.discovery.v3.DeltaDiscoveryRequest");
        const response = this.protocol.lookupType("envoy.service.discovery.v3.DeltaDiscoveryResponse");
        const client = new grpc.Client(`${target.address}:${target.port_value}`, grpc.credentials.createInsecure());
        this.stream = client.makeBidiStreamRequest(
            METHOD,
            (message) => Buffer.from(request.encode(request.fromObject(message)).finish()),
            (bytes) => response.decode(bytes),
            metadata,
        );
        this.hasAskedForListeners = false;
        this.isConnected = true;
        this.stream.on("data", (message) => (this.updates = this.updates.then(() => this.receive(message))));
        this.stream.on("error", (error) => console.log(`error ${error.details}`));
        this.stream.on("status", () => {
            this.isConnected = false;
            client.close();
            setTimeout(() => this.connect(), 2000);
        });
        const [major_number, minor_number, patch] = process.env.ENVOY_VERSION.split(".").map(Number);
        const version = { version: { major_number, minor_number, patch } };
        const node = { id: this.bootstrap.node.id, user_agent_name: "envoy", user_agent_build_version: version };
        this.stream.write({ node, type_url: CLUSTERS });
    }

    async receive({ type_url, nonce, resources, removed_resources }) {
        const items = resources.map((item) => this.decode(item.resource));
        const answer = { type_url, response_nonce: nonce };
        const contexts = type_url === CLUSTERS ? items.flatMap((item) => this.findTlsContext(item) ?? []) : [];
        try {
            contexts.flatMap((context) => context.tls_certificates).forEach(readKey);
            if (type_url === SECRETS) items.map((item) => item.tls_certificate).forEach(readKey);
            if (type_url === LISTENERS) await this.updateListeners(items, removed_resources);
        } catch ({ message }) {
            console.log(`update rejected: ${message}`);
            this.rejected[type_url]++;
            answer.error_detail = { code: grpc.status.INTERNAL, message };
        }
        this.stream.write(answer);
        if (type_url === ENDPOINTS) items.forEach((item) => this.showEndpoints(item));
        if (type_url !== CLUSTERS) return;
        for (const cluster of items) console.log(`cluster ${cluster.name.split(".")[0]}`);
        const names = items.filter((cluster) => cluster.type === "EDS").map((cluster) => cluster.name);
        if (names.length > 0) this.stream.write({ type_url: ENDPOINTS, resource_names_subscribe: names });
        // Consul 2.x sends a cluster's certificate as a secret of its own.
        const secrets = contexts.flatMap((tls) => tls.tls_certificate_sds_secret_configs).map(({ name }) => name);
        if (secrets.length > 0) this.stream.write({ type_url: SECRETS, resource_names_subscribe: secrets });
        if (!this.hasAskedForListeners) this.stream.write({ type_url: LISTENERS });
        this.hasAskedForListeners = true;
    }

    async updateListeners(listeners, removedNames) {
        for (const name of removedNames) {
            this.listeners.get(name)?.close();
            this.listeners.delete(name);
        }
        const outcomes = await Promise.allSettled(listeners.map((listener) => this.openListener(listener)));
        const failure = outcomes.find((outcome) => outcome.status === "rejected");
        if (!failure) return;
        this.listenerErrors.push({ error_state: { details: failure.reason.message } });
        throw failure.reason;
    }

    findTlsContext({ transport_socket }) {
        return transport_socket && this.decode(transport_socket.typed_config).common_tls_context;
    }

    decode({ type_url, value }) {
        const type = this.protocol.lookupType(type_url.split("/")[1]);
        return type.toObject(type.decode(value), { enums: String, arrays: true });
    }

    showEndpoints({ cluster_name, endpoints }) {
        for (const { endpoint, health_status } of endpoints.flatMap((group) => group.lb_endpoints)) {
            const { address, port_value } = endpoint.address.socket_address;
            console.log(`endpoint ${cluster_name.split(".")[0]} ${address}:${port_value} ${health_status}`);
        }
    }

    async openListener({ name, address, filter_chains }) {
        const filters = filter_chains.flatMap((chain) => chain.filters).filter((one) => one.name.endsWith(".rbac"));
        const rules = JSON.stringify(filters.map((filter) => this.decode(filter.typed_config)));
        const callers = rules.match(/(?<=svc\/)[\w-]+/g) ?? [];
        console.log(`listener ${name.split(":")[0]} ${address.socket_address.port_value} allows [${callers}]`);
        if (this.listeners.has(name)) return;
        const server = net.createServer((socket) => socket.destroy());
        await once(server.listen(address.socket_address.port_value, address.socket_address.address), "listening");
        this.listeners.set(name, server);
    }
}

if (process.argv.includes("--compile")) compile();
else new Proxy(JSON.parse(fs.readFileSync(process.argv[process.argv.indexOf("--config-path") + 1]))).connect();
