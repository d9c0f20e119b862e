using System.Buffers.Text;
using System.Runtime.CompilerServices;
using Google.Protobuf.Reflection;

namespace FastLog.Schemas.ProtobufSchemas;

internal sealed record ProtoFile(
    List<ProtoStatement> Statements, string Canonical, FileDescriptorProto Descriptor, List<ProtoMessage> Messages);

/// <summary>Parses a file and its imports, which are references or built in.</summary>
internal sealed class ProtoFiles(List<ReferencedSchema> referenced)
{
    private const string DescriptorFile = "google/protobuf/descriptor.proto";

    private static readonly Dictionary<string, string> ConfluentFiles = new()
    {
        ["confluent/meta.proto"] = """
            syntax = "proto3";
            package confluent;
            import "google/protobuf/descriptor.proto";
            message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; }
            extend google.protobuf.FileOptions { Meta file_meta = 1088; }
            extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
            extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
            extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
            extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
            """,
        ["confluent/type/decimal.proto"] = """
            syntax = "proto3";
            package confluent.type;
            message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }
            """,
    };

    private readonly HashSet<string> _imported = [];
    private readonly HashSet<string> _named = [];
    private readonly Budget _budget = new(100_000_000, "checking the names in the schema's messages");

    public ProtoTypes Types { get; } = new();

    public ProtoFile Load(string text, int depth = 0)
    {
        if (text.Contains(' ') || !Base64.IsValid(text))
        {
            return LoadText(text, depth);
        }

        TryImport(DescriptorFile, depth + 1);
        var printer = new DescriptorPrinter(Types, Convert.FromBase64String(text));
        var first = printer.Print();
        var file = LoadText(first, depth);

        // Custom options can be read only now that the files which declare them are loaded.
        return printer.Print() is var second && second == first ? file : LoadText(second, depth);
    }

    private static string? BuiltIn(string path)
    {
        using var stream = path.StartsWith("google/", StringComparison.Ordinal)
            ? typeof(FileDescriptorSet).Assembly.GetManifestResourceStream("ProtoBuf." + path.Replace('/', '.'))
            : null;
        using var reader = stream is null ? null : new StreamReader(stream);
        return reader?.ReadToEnd() ?? ConfluentFiles.GetValueOrDefault(path);
    }

    private static FileDescriptorProto Describe(string canonical)
    {
        var set = new FileDescriptorSet();
        set.Add("default", includeInOutput: true, new StackCheckingReader(canonical));

        // Confluent's registry has stored maps with their entries spelled out.
        var error = set.GetErrors().FirstOrDefault(found => found.IsError && !found.Message.Contains("'map_entry'"));
        if (error is null)
        {
            return set.Files[0];
        }

        var line = error.LineContents?.Trim() ?? "";
        throw new SchemaException($"{error.Message}, in: {line[..Math.Min(line.Length, 200)]}");
    }

    private ProtoFile LoadText(string text, int depth)
    {
        var statements = ProtoStatement.Parse(text);
        Charge(statements);
        var canonical = ProtoLayout.Print(statements);
        if (canonical == "")
        {
            throw new SchemaException("the schema is empty");
        }

        var descriptor = Describe(canonical);
        foreach (var import in statements.Where(statement => statement.Keyword == "import"))
        {
            var path = import.Tokens[^1].Trim('"', '\'');
            _named.Add(path);
            if (import.Tokens[1] == "public")
            {
                descriptor.PublicDependencies = [.. descriptor.PublicDependencies ?? [], descriptor.Dependencies.Count];
            }

            descriptor.Dependencies.Add(path);
        }

        // As in Confluent's registry, references that no import names stand in for imports that name no reference.
        if (descriptor.Dependencies.FindAll(path => !TryImport(path, depth + 1)) is [var missing, ..])
        {
            var spare = referenced.TakeWhile(other => other.Text != text).Select(other => other.Name).Except(_named);
            if (spare.ToList().FindAll(name => TryImport(name, depth + 1)).Count == 0)
            {
                throw new SchemaException($"the import {missing} is not among the schema's references");
            }
        }

        return new(statements, canonical, descriptor, Types.Add(descriptor));
    }

    private bool TryImport(string path, int depth)
    {
        SchemaLimits.CheckDepth(depth, "the chain of imports");
        if (_imported.Contains(path))
        {
            return true;
        }

        if ((referenced.FindLast(schema => schema.Name == path)?.Text ?? BuiltIn(path)) is not { } text)
        {
            return false;
        }

        _imported.Add(path);
        Load(text, depth);
        return true;
    }

    /// <summary>protobuf-net compares each name in a block with all that come before it.</summary>
    private void Charge(List<ProtoStatement> block)
    {
        var names = block.Sum(statement => 1L + statement.Tokens.Count(token => token == ",")
            + (statement.Keyword is "oneof" or "extend" ? statement.Body?.Count ?? 0 : 0));
        _budget.Spend(names * names);
        block.ForEach(statement => Charge(statement.Body ?? []));
    }

    /// <summary>After a mistake protobuf-net may skip a closing brace, and so go deeper than the text does.</summary>
    private sealed class StackCheckingReader(string text) : StringReader(text)
    {
        public override string? ReadLine()
        {
            RuntimeHelpers.EnsureSufficientExecutionStack();
            return base.ReadLine();
        }
    }
}
