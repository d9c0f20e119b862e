using FastLog.Schemas;
using FastLog.Schemas.Rest;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using WireFormat = FastLog.Schemas.WireFormat;

namespace FastLog.Client.Schemas;

/// <summary>Writes and reads Protobuf. The files that its schema imports are registered under their paths.</summary>
/// <typeparam name="T">A message that protoc generated.</typeparam>
/// <param name="registry">The schema registry.</param>
/// <param name="options">How to find the schema's id.</param>
public sealed class ProtobufSerde<T>(SchemaRegistryClient registry, SchemaSerdeOptions? options = null)
    : SchemaSerde<T>(SchemaType.Protobuf, registry, options)
    where T : IMessage<T>, new()
{
    private static readonly MessageDescriptor Descriptor = new T().Descriptor;
    private static readonly MessageParser<T> Parser = new(() => new T());
    private static readonly byte[] Indexes = WireFormat.MessageIndexes(IndexesOf(Descriptor));

    private readonly LocalSchema _local = Describe(Descriptor.FullName, Descriptor.File);

    private protected override LocalSchema SchemaOf(T value) => _local;

    private protected override byte[] Write(T value, LocalSchema local, ParsedSchema? registered)
    {
        byte[] body = [.. Indexes, .. value.ToByteArray()];
        return registered is null || registered.Canonical == local.Parsed.Canonical
            ? body
            : registered.FromRecord(local.Parsed, body, "." + Descriptor.FullName);
    }

    private protected override T Read(ParsedSchema writer, ReadOnlyMemory<byte> body)
    {
        try
        {
            return Parser.ParseFrom(WireFormat.SplitMessageIndexes(body).Message.Span);
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new SchemaException($"the record cannot be read as {Descriptor.FullName}: {e.Message}", e);
        }
    }

    private static int[] IndexesOf(MessageDescriptor? message) =>
        message is null ? [] : [.. IndexesOf(message.ContainingType), message.Index];

    private static LocalSchema Describe(string name, FileDescriptor file) =>
        new(name, new(SchemaType.Protobuf, file.SerializedData.ToBase64()))
        {
            Imports = [.. file.Dependencies.Where(IsOwn).Select(import => Describe(import.Name, import))],
        };

    /// <summary>Every registry has the others built in.</summary>
    private static bool IsOwn(FileDescriptor file) =>
        file.Name.Split('/') is not (["google", "protobuf" or "type", ..] or ["confluent", _, ..]);
}
