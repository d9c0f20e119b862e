using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Type;

namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>Compares two files by the names of their messages and the numbers of their fields.</summary>
internal sealed class ProtobufComparison
{
    private readonly Queue<(ProtoMessage Reader, ProtoMessage Writer)> _pending = [];
    private readonly HashSet<(ProtoMessage Reader, ProtoMessage Writer)> _seen = [];
    private readonly List<Incompatibility> _found = [];
    private readonly Budget _budget = Budget.ForComparing();

    public List<Incompatibility> Run(ProtoFile reader, ProtoFile writer)
    {
        var (read, written) = (reader.Descriptor.Package, writer.Descriptor.Package);
        if (read != written)
        {
            return [new("PACKAGE_CHANGED", "package", $"the writer has \"{written}\", the reader \"{read}\"")];
        }

        PairByName(reader.Messages, writer.Messages);
        while (_found.Count < SchemaLimits.IncompatibilitiesMax && _pending.TryDequeue(out var pair))
        {
            if (_seen.Add(pair))
            {
                CompareFields(pair.Reader, pair.Writer);
                CompareOneofs(pair.Reader, pair.Writer);
            }
        }

        return _found;
    }

    /// <summary>The types of one family can read each other.</summary>
    private static FieldType FamilyOf(ProtoField field) => field.Kind switch
    {
        FieldType.TypeInt32 or FieldType.TypeUint32 or FieldType.TypeUint64 or FieldType.TypeBool or FieldType.TypeEnum
            => FieldType.TypeInt64,
        FieldType.TypeSint32 => FieldType.TypeSint64,
        FieldType.TypeString => FieldType.TypeBytes,
        FieldType.TypeSfixed32 => FieldType.TypeFixed32,
        FieldType.TypeSfixed64 => FieldType.TypeFixed64,
        _ => field.Kind,
    };

    private void Add(string rule, ProtoMessage message, ProtoField field, string description) =>
        _found.Add(new(rule, $"{message.FullName}.{field.Name} (field {field.Number})", description));

    private void PairByName(List<ProtoMessage> readers, List<ProtoMessage> writers)
    {
        var named = readers.ToDictionary(message => message.FullName);
        foreach (var writer in writers.Where(message => !message.IsMapEntry))
        {
            if (named.TryGetValue(writer.FullName, out var reader))
            {
                _pending.Enqueue((reader, writer));
                PairByName(reader.Nested, writer.Nested);
            }
            else
            {
                _found.Add(new("MESSAGE_REMOVED", writer.FullName, "the reader does not have this message"));
            }
        }
    }

    private void CompareFields(ProtoMessage reader, ProtoMessage writer)
    {
        _budget.Spend(reader.Fields.Count + writer.Fields.Count);
        foreach (var field in reader.Required.Where(field => writer.Fields.GetValueOrDefault(field.Number) is null))
        {
            Add("REQUIRED_FIELD_ADDED", reader, field, "the reader requires a field that the writer does not have");
        }

        foreach (var written in writer.Fields.Values)
        {
            if (reader.Fields.TryGetValue(written.Number, out var read))
            {
                CompareField(reader, read, written);
            }
            else if (written.IsRequired)
            {
                Add("REQUIRED_FIELD_REMOVED", writer, written, "the reader does not have this required field");
            }
        }
    }

    private void CompareField(ProtoMessage message, ProtoField read, ProtoField written)
    {
        var change = $"{written.TypeName} cannot be read as {read.TypeName}";
        if (FamilyOf(read) != FamilyOf(written))
        {
            var areScalars = read.Message is null && written.Message is null;
            Add(areScalars ? "FIELD_SCALAR_KIND_CHANGED" : "FIELD_KIND_CHANGED", message, read, change);
        }
        else if (read.Message is { } reader && written.Message is { } writer)
        {
            if (reader.FullName == writer.FullName || reader.LocalName == writer.LocalName
                || (reader.IsMapEntry && writer.IsMapEntry))
            {
                _pending.Enqueue((reader, writer));
            }
            else
            {
                Add("FIELD_NAMED_TYPE_CHANGED", message, read, change);
            }
        }

        var labels = $"the writer has it as {written.Label ?? "optional"}, the reader as {read.Label ?? "optional"}";
        if (read.IsNumeric && read.Label is not null && written.Label is not null && read.Label != written.Label)
        {
            Add("FIELD_NUMERIC_LABEL_CHANGED", message, read, labels);
        }
        else if (read.IsRequired && !written.IsRequired)
        {
            Add("REQUIRED_FIELD_ADDED", message, read, labels);
        }
        else if (written.IsRepeated && !read.IsRepeated)
        {
            Add("FIELD_NO_LONGER_REPEATED", message, read, $"{labels}, which would lose values");
        }
    }

    private void CompareOneofs(ProtoMessage reader, ProtoMessage writer)
    {
        var written = writer.Fields.Values.Where(field => field.Oneof is not null).ToLookup(field => field.Oneof);
        var read = reader.Fields.Values.Where(field => field.Oneof is not null).ToLookup(field => field.Oneof);
        bool IsLost(ProtoField field) => !reader.Fields.ContainsKey(field.Number);

        // A field may move elsewhere, and a oneof may go as a whole.
        var staying = written.Where(oneof => !oneof.All(IsLost) || read.Contains(oneof.Key));
        foreach (var field in staying.SelectMany(oneof => oneof.Where(IsLost)))
        {
            Add("ONEOF_FIELD_REMOVED", writer, field, $"the reader lacks this field of the oneof {field.Oneof}");
        }

        foreach (var oneof in read)
        {
            var name = oneof.Key;

            // Fields that the writer may set together, of which the reader would keep only one.
            var sources = oneof.Select(field => writer.Fields.GetValueOrDefault(field.Number))
                .OfType<ProtoField>()
                .DistinctBy(field => field.Oneof ?? field.Name)
                .ToList();
            if (sources.Count > 1)
            {
                var rule = written.Contains(name) ? "FIELD_MOVED_TO_EXISTING_ONEOF" : "MULTIPLE_FIELDS_MOVED_TO_ONEOF";
                var names = string.Join(" and ", sources.Take(10).Select(field => field.Name));
                var moved = sources.First(field => field.Oneof != name);
                Add(rule, reader, moved, $"the writer may set {names} together, but the oneof {name} keeps only one");
            }
        }
    }
}
