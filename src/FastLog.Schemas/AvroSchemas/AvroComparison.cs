namespace FastLog.Schemas.AvroSchemas;

/// <summary>Finds where the schema resolution of Avro's specification would fail for some record.</summary>
/// <remarks>It also finds where resolution succeeds and gives another value than was written.</remarks>
internal sealed class AvroComparison
{
    private readonly Queue<(AvroType Reader, AvroType Writer, string Path)> _pending = [];
    private readonly HashSet<(AvroType Reader, AvroType Writer)> _seen = [];
    private readonly Budget _budget = Budget.ForComparing();
    private readonly AvroEncoder _defaults = new(SchemaLimits.TextCharsMax);

    public IEnumerable<Incompatibility> Run(AvroType reader, AvroType writer)
    {
        _pending.Enqueue((reader, writer, reader.ShortName ?? "the schema"));
        while (_pending.TryDequeue(out var pair))
        {
            foreach (var found in Compare(pair.Reader, pair.Writer, pair.Path))
            {
                yield return found;
            }
        }
    }

    private static bool Promotes(AvroType reader, AvroType writer) => (writer.Kind, reader.Kind)
        is ("int", "long" or "float" or "double")
        or ("long", "float" or "double")
        or ("float", "double")
        or ("string", "bytes")
        or ("bytes", "string");

    /// <summary>The bytes hold only digits or a count, and the reader's schema says what they stand for.</summary>
    private static IEnumerable<Incompatibility> CompareMeanings(AvroType reader, AvroType writer, string path)
    {
        var isAltered = reader.IsDecimal || writer.IsDecimal
            ? (reader.IsBigDecimal, reader.Decimal?.Scale) != (writer.IsBigDecimal, writer.Decimal?.Scale)
            : AvroTimes.IsTime(reader) && AvroTimes.IsTime(writer) && reader.Logical != writer.Logical;
        return isAltered
                ? [new(Compatibility.AlteredValue, path, $"{Both()} would give another value; add a new field instead")]
            : reader.Decimal?.Precision < writer.Decimal?.Precision
                ? [new("DECIMAL_PRECISION_NARROWED", path, $"{Both()} may have too many digits")]
            : [];

        string Both() => $"{MeaningOf(writer)} read as {MeaningOf(reader)}";
    }

    private static string MeaningOf(AvroType type) =>
        type.Decimal is var (precision, scale) ? $"decimal({precision}, {scale})"
        : type.IsBigDecimal || AvroTimes.IsTime(type) ? type.Logical!
        : type.ToString();

    private static IEnumerable<Incompatibility> CompareSymbols(AvroType reader, AvroType writer, string path)
    {
        var missing = string.Join(", ", writer.Symbols.Keys.Except(reader.Symbols.Keys).Take(10));
        if (missing != "" && reader.Json.FindText("default") is null)
        {
            yield return new(
                "MISSING_ENUM_SYMBOLS", path, $"the reader's {reader} lacks {missing}, and has no default");
        }
    }

    /// <summary>Whether the two are the same type at first sight, without a look inside.</summary>
    private bool Matches(AvroType reader, AvroType writer)
    {
        _budget.Spend(1 + reader.Aliases.Count);
        return reader.Kind == writer.Kind
            && (reader.ShortName == writer.ShortName || reader.Aliases.Contains(writer.Name));
    }

    private IEnumerable<Incompatibility> Compare(AvroType reader, AvroType writer, string path)
    {
        _budget.Spend(1 + writer.Branches.Count + (reader.Branches.Count / 10));
        if (writer.Kind == "union")
        {
            writer.Branches.ForEach(branch => _pending.Enqueue((reader, branch, path)));
            return [];
        }

        if (reader.Kind == "union")
        {
            var branch = reader.Branches.Find(type => type.Name == writer.Name && type.Kind == writer.Kind)
                ?? reader.Branches.Find(type => Matches(type, writer) || Promotes(type, writer));
            return branch is null
                ? [new("MISSING_UNION_BRANCH", path, $"the reader's union {reader} has no branch for {writer}")]
                : Compare(branch, writer, path);
        }

        if (!Matches(reader, writer))
        {
            var rule = reader.Kind == writer.Kind ? "NAME_MISMATCH" : "TYPE_MISMATCH";
            return Promotes(reader, writer)
                ? CompareMeanings(reader, writer, path)
                : [new(rule, path, $"{writer} cannot be read as {reader}")];
        }

        switch (reader.Kind)
        {
            case "array" or "map":
                _pending.Enqueue((reader.Element!, writer.Element!, path + (reader.Kind == "map" ? "{}" : "[]")));
                return [];
            case "fixed" when reader.Size != writer.Size:
                return [new(
                    "FIXED_SIZE_MISMATCH",
                    path,
                    $"a fixed type of {writer.Size} bytes cannot be read as {reader.Size}")];
            case "enum" when _seen.Add((reader, writer)):
                _budget.Spend(reader.Symbols.Count + writer.Symbols.Count);
                return CompareSymbols(reader, writer, path);
            case "record" when _seen.Add((reader, writer)):
                return CompareFields(reader, writer);
            default:
                return CompareMeanings(reader, writer, path);
        }
    }

    private IEnumerable<Incompatibility> CompareFields(AvroType reader, AvroType writer)
    {
        foreach (var field in reader.Fields.Values)
        {
            _budget.Spend(10 + field.Aliases.Count);
            var path = $"{reader.ShortName}.{field.Name}";
            if (field.Aliases.Prepend(field.Name).FirstOrDefault(writer.Fields.ContainsKey) is { } name)
            {
                _pending.Enqueue((field.Type, writer.Fields[name].Type, path));
            }
            else if (field.Default is not { } value || !_defaults.Fits(field.Type, value))
            {
                yield return new(
                    "READER_FIELD_MISSING_DEFAULT_VALUE",
                    path,
                    "the writer does not have this field, so the reader needs a default for it");
            }
        }
    }
}
