using System.Text.Json;
using System.Text.Json.Nodes;
using Avro.Generic;
using Confluent.Kafka;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using FastLog.Interop.Harness;
using FastLog.Testing.Programs;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using Newtonsoft.Json.Linq;

namespace FastLog.Interop.Schemas;

/// <summary>
/// Serializers that we did not write. Each registers an order that refers to a customer, in every format; its records
/// pass through topics that validate them, and others read them by their ids.
/// </summary>
public sealed class SerializerTests(SerializerTests.Registry registry) : IClassFixture<SerializerTests.Registry>
{
    private const string Expected = "7 Ada";

    private static readonly string Python = Environment.GetEnvironmentVariable("FASTLOG_TEST_PYTHON")
        ?? Path.Combine(TestRunPaths.Repository, "artifacts", "python", "bin", "python");

    private static readonly JsonNode Given =
        JsonNode.Parse(File.ReadAllText(Path.Combine(TestRunPaths.Serializers, "schemas.json")))!;

    private delegate Task<JsonElement> Script(string action, string argument);

    private Script JavaScript => (action, argument) =>
        NodePackage.Serializers.RunAsync("confluent.js", registry.Url, action, argument);

    [Fact]
    public async Task Confluent_for_javascript_writes_and_reads_and_dotnet_reads_it_too()
    {
        var records = await WriteAsync(JavaScript, "js");

        await CheckReadingAsync(JavaScript, records);
        await CheckDotnetReadingAsync(records);
    }

    [Fact]
    public async Task Confluent_for_python_writes_and_reads_and_javascript_reads_it_too()
    {
        Needs.That(
            File.Exists(Python),
            "Confluent's serializers for Python are missing. Install micromamba and run tools/test.sh, or set "
                + "FASTLOG_TEST_PYTHON to a Python with confluent-kafka[avro,json,protobuf]==2.14.0.");
        var script = Path.Combine(TestRunPaths.Serializers, "confluent.py");
        var records = await WriteAsync(RunAsync, "python");

        await CheckReadingAsync(RunAsync, records);
        await CheckReadingAsync(JavaScript, records);

        async Task<JsonElement> RunAsync(string action, string argument) => JsonElement.Parse(
            (await ExternalProgram.SucceedAsync(Python, [script, registry.Url, action, argument])).Text);
    }

    [Fact]
    public async Task The_client_of_kafkajs_writes_and_reads_and_dotnet_reads_it_too()
    {
        var records = await WriteAsync(RunAsync, "kafkajs");

        await CheckReadingAsync(RunAsync, records);
        await CheckDotnetReadingAsync(records);

        Task<JsonElement> RunAsync(string action, string argument) =>
            NodePackage.Serializers.RunAsync("kafkajs.js", registry.Url, action, argument);
    }

    [Fact]
    public async Task Confluent_for_dotnet_writes_and_reads_and_javascript_reads_it_too()
    {
        using var client = NewClient();
        var whole = Given["avro"]!["order"]!.DeepClone();
        whole["fields"]![1]!["type"] = Given["avro"]!["customer"]!.DeepClone();
        var order = new GenericRecord((Avro.RecordSchema)Avro.Schema.Parse(whole.ToJsonString()));
        var buyer = new GenericRecord((Avro.RecordSchema)order.Schema["customer"].Schema);
        buyer.Add("name", "Ada");
        order.Add("id", 7);
        order.Add("customer", buyer);
        await client.RegisterSchemaAsync("net-avro-value", await ReferringAsync("avro", SchemaType.Avro));
        var avro = new AvroSerializer<GenericRecord>(
            client, new AvroSerializerConfig { AutoRegisterSchemas = false, UseLatestVersion = true });
        var json = new JsonSerializer<JObject>(client, await ReferringAsync("json", SchemaType.Json));

        List<Sent> records =
        [
            await PassAsync("net", "avro", await avro.SerializeAsync(order, ContextOf("net-avro"))),
            await PassAsync("net", "json", await json.SerializeAsync(
                JObject.Parse("""{"id":7,"customer":{"name":"Ada"}}"""), ContextOf("net-json"))),
        ];

        await CheckDotnetReadingAsync(records);
        await CheckReadingAsync(JavaScript, records);

        async Task<Schema> ReferringAsync(string format, SchemaType type)
        {
            var (given, subject) = (Given[format]!, $"net-{format}-customer");
            await client.RegisterSchemaAsync(subject, new Schema(given["customer"]!.ToJsonString(), type));
            return new Schema(given["order"]!.ToJsonString(), [new((string)given["reference"]!, subject, 1)], type);
        }
    }

    // The requests that its Protobuf serializer makes, here for api.proto and the files that this imports.
    [Fact]
    public async Task The_client_of_confluent_for_dotnet_registers_and_reads_protobuf_descriptors()
    {
        using CachedSchemaRegistryClient writer = NewClient(), reader = NewClient();

        var registered = await RegisterAsync(Api.Descriptor.File);

        var read = await reader.GetSchemaAsync(registered.Id, "serialized");
        var file = FileDescriptorProto.Parser.ParseFrom(Convert.FromBase64String(read.SchemaString));
        Assert.Equal(FieldsOf(Api.Descriptor.ToProto()), FieldsOf(file.MessageType[0]));
        Assert.Equal(file.Dependency, read.References.Select(reference => reference.Subject));

        static IEnumerable<string> FieldsOf(DescriptorProto message) =>
            message.Field.Select(one => $"{one.Label} {one.Type} {one.TypeName} {one.Name} {one.Number}");

        async Task<RegisteredSchema> RegisterAsync(FileDescriptor descriptor)
        {
            List<SchemaReference> references = [];
            foreach (var imported in descriptor.Dependencies)
            {
                references.Add(new(imported.Name, imported.Name, (await RegisterAsync(imported)).Version));
            }

            var schema = new Schema(descriptor.SerializedData.ToBase64(), references, SchemaType.Protobuf);
            await writer.RegisterSchemaAsync(descriptor.Name, schema);
            return await writer.LookupSchemaAsync(descriptor.Name, schema, ignoreDeletedSchemas: true);
        }
    }

    private static SerializationContext ContextOf(string topic) =>
        new(MessageComponentType.Value, topic, new Headers());

    private static Task<T> ReadAsync<T>(IAsyncDeserializer<T> deserializer, Sent sent) =>
        deserializer.DeserializeAsync(Convert.FromHexString(sent.Hex), isNull: false, ContextOf(sent.Topic));

    private static async Task CheckReadingAsync(Script script, List<Sent> records) => Assert.Equal(
        records.Select(_ => Expected),
        (await script("read", JsonSerializer.Serialize(records, JsonSerializerOptions.Web))).Deserialize<string[]>());

    private CachedSchemaRegistryClient NewClient() => new(new SchemaRegistryConfig { Url = registry.Url });

    private async Task CheckDotnetReadingAsync(List<Sent> records)
    {
        using var client = NewClient();
        var avro = await ReadAsync(new AvroDeserializer<GenericRecord>(client), records[0]);
        var json = await ReadAsync(new JsonDeserializer<JObject>(client), records[1]);
        Assert.Equal(Expected, $"{avro["id"]} {((GenericRecord)avro["customer"])["name"]}");
        Assert.Equal(Expected, $"{json["id"]} {json["customer"]!["name"]}");
    }

    private async Task<List<Sent>> WriteAsync(Script script, string writer)
    {
        var written = await script("write", writer);
        return
        [
            .. await Task.WhenAll(Given.AsObject().Select(format =>
                PassAsync(writer, format.Key, Convert.FromHexString(written.GetProperty(format.Key).GetString()!)))),
        ];
    }

    private async Task<Sent> PassAsync(string writer, string format, byte[] value)
    {
        var (topic, servers) = ($"{writer}-{format}", registry.Broker.Address);
        await using var admin = new Client.AdminClient(new Client.ClientOptions { BootstrapServers = servers });
        await admin.CreateTopicAsync(new Client.NewTopic(topic, 1)
        {
            Configs = new Dictionary<string, string> { ["confluent.value.schema.validation"] = "true" },
        });
        using var files = new DataDirectory();
        var file = Path.Combine(files.Path, "value");
        string[] produce = ["-P", "-b", servers, "-t", topic, file];
        await File.WriteAllBytesAsync(file, value[1..]);
        Assert.Contains("failed to validate record", (await ExternalProgram.RunAsync("kcat", produce)).Errors);
        await File.WriteAllBytesAsync(file, value);
        await ExternalProgram.SucceedAsync("kcat", produce);
        var read = await ExternalProgram.SucceedAsync(
            "kcat", ["-C", "-b", servers, "-t", topic, "-c", "1", "-f", "%s"]);
        return new Sent(topic, format, Convert.ToHexString(read.Output));
    }

    public sealed class Registry : IAsyncLifetime
    {
        public string Url { get; } = $"http://127.0.0.1:{LoopbackPort.Free()}";

        internal BrokerProcess Broker { get; private set; } = null!;

        public async ValueTask InitializeAsync() =>
            Broker = await BrokerProcess.StartAsync($"schema.registry.listeners={Url}");

        public async ValueTask DisposeAsync() => await Broker.DisposeAsync();
    }

    private sealed record Sent(string Topic, string Format, string Hex);
}
