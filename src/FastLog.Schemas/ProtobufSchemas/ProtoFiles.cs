using System.Buffers.Text;
using System.Runtime.CompilerServices;
using Google.Protobuf.Reflection;

namespace FastLog.Schemas.ProtobufSchemas;

internal sealed record ProtoFile(
    List<ProtoStatement> Statements, string Canonical, FileDescriptorProto Descriptor, List<ProtoMessage> Messages);

/// <summary>Parses a file and its imports, which are references or built in.</summary>
internal sealed class ProtoFiles(List<ReferencedSchema> referenced)
{
    public const string FileType = ".google.protobuf.FileDescriptorProto";

    private const string DescriptorFile = "google/protobuf/descriptor.proto";

    private readonly Dictionary<string, ProtoFile?> _imported = [];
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
        ImportOptions();
        return printer.Print() is var second && second == first ? file : LoadText(second, depth);
    }

    /// <summary>Adds the options that need no import: Protobuf's own and, as in its registry, Confluent's.</summary>
    public void ImportOptions()
    {
        if (Types.Resolve(FileType, "") is not null)
        {
            _imported.TryAdd(DescriptorFile, null);
        }

        TryImport(DescriptorFile, 0);
        TryImport("confluent/meta.proto", 0);
    }

    private static FileDescriptorProto Describe(List<ProtoStatement> statements, string canonical)
    {
        var set = new FileDescriptorSet();
        var text = ProtoLayout.Print(CustomOptions.Seal(statements).ConvertAll(WithRangesApart));
        set.Add("default", includeInOutput: true, new StackCheckingReader(text));

        // Confluent's registry has stored maps with their entries spelled out.
        var error = set.GetErrors().FirstOrDefault(found => found.IsError && !found.Message.Contains("'map_entry'"));
        if (error is null)
        {
            return set.Files[0];
        }

        var line = canonical.Split('\n').ElementAtOrDefault(error.LineNumber - 1)?.Trim() ?? "";
        throw new SchemaException($"{error.Message}, in: {line[..Math.Min(line.Length, 200)]}");
    }

    // protobuf-net refuses "extensions 2, 4". The parts stay on one line, so that errors name the right one.
    private static ProtoStatement WithRangesApart(ProtoStatement statement) =>
        statement is { Keyword: "extensions", Body: null } && !statement.Tokens.Contains("[")
            ? new([.. statement.Tokens.Select(token => token == "," ? "; extensions" : token)], null)
            : statement with { Body = statement.Body?.ConvertAll(WithRangesApart) };

    private ProtoFile LoadText(string text, int depth)
    {
        var statements = ProtoStatement.Parse(text);
        Charge(statements);
        var canonical = ProtoLayout.Print(statements);
        if (canonical == "")
        {
            throw new SchemaException("the schema is empty");
        }

        var descriptor = Describe(statements, canonical);
        foreach (var import in statements.Where(statement => statement.Keyword == "import"))
        {
            var path = import.Tokens[^1].Trim('"', '\'');
            _named.Add(path);
            if (import.Tokens[1] == "public")
            {
                descriptor.PublicDependencies = [.. descriptor.PublicDependencies ?? [], descriptor.Dependencies.Count];
            }
            else if (import.Tokens[1] == "weak")
            {
                descriptor.WeakDependencies = [.. descriptor.WeakDependencies ?? [], descriptor.Dependencies.Count];
            }
            else if (import.Tokens[1] == "option")
            {
                // Generated code does not have such a file, so serializers send no reference for it.
                TryImport(path, depth + 1);
                descriptor.OptionDependencies.Add(path);
                continue;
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

        // A file that only passes another on has that file's records.
        var messages = Types.Add(descriptor);
        var passedOn = descriptor is { MessageTypes: [], EnumTypes: [], Services: [], Extensions: [] }
            and { Dependencies: [var only], PublicDependencies: [_] }
            ? _imported.GetValueOrDefault(only)
            : null;
        return new(statements, canonical, descriptor, passedOn?.Messages ?? messages);
    }

    private bool TryImport(string path, int depth)
    {
        SchemaLimits.CheckDepth(depth, "the chain of imports");
        if (_imported.ContainsKey(path))
        {
            return true;
        }

        if ((referenced.FindLast(schema => schema.Name == path)?.Text ?? BuiltInFiles.Find(path)) is not { } text)
        {
            return false;
        }

        // A file may import itself through others.
        _imported[path] = null;
        _imported[path] = Load(text, depth);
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
