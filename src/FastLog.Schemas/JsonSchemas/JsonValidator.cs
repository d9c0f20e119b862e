using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Text;
using System.Text.Json;
using Json.Schema;
using LibrarySchema = Json.Schema.JsonSchema;

namespace FastLog.Schemas.JsonSchemas;

/// <summary>
/// Validates records with JsonSchema.Net. The library gets one document without addresses, so it has nothing to fetch.
/// Each subschema in it starts with a keyword of our own, which bounds the stack, the steps and the time of patterns.
/// </summary>
internal sealed class JsonValidator
{
    private const int StepsMax = 2_000_000;

    /// <summary>The library follows a chain of references by recursion, and one may be as long as the schema.</summary>
    private const int BuildStackBytes = 128 << 20;

    private static readonly Dialect GuardedDialect = Dialect.Draft201909.With([new Guard()]);

    [ThreadStatic]
    private static (List<Subschema> All, Budget Budget) _running;

    private readonly List<Subschema> _all;
    private readonly LibrarySchema _schema;

    public JsonValidator(Subschema root, List<Subschema> all)
    {
        _all = all;
        var text = new StringBuilder("{").AppendKey("$defs").Append('{');
        root.IsReferenced = true;
        foreach (var schema in all.Where(schema => schema.IsReferenced))
        {
            Print(text.AppendKey($"s{schema.Number}"), schema);
        }

        text.Append('}').AppendKey("$ref").AppendQuoted($"#/$defs/s{root.Number}").Append('}');
        _schema = Build(JsonElement.Parse(text.ToString(), new() { MaxDepth = 2 * JsonText.BracketsMax }));
    }

    public void Validate(JsonElement record, int chars)
    {
        if (Evaluate(record, chars, OutputFormat.Flag).IsValid)
        {
            return;
        }

        var reasons = Reasons(Evaluate(record, chars, OutputFormat.Hierarchical)).Distinct().Take(5);
        throw new SchemaException(string.Join("; ", reasons.DefaultIfEmpty("the record does not fit the schema")));
    }

    /// <summary>The innermost errors say most.</summary>
    private static List<string> Reasons(EvaluationResults results)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        List<string> inner = [.. (results.Details ?? []).Where(part => !part.IsValid).Take(5).SelectMany(Reasons)];
        var place = results.InstanceLocation.ToString() is { Length: > 0 } pointer ? pointer : "the record";
        return inner.Count > 0
            ? inner
            : [.. (results.Errors ?? []).Select(
                error => $"{place}: {(error.Key == "" ? "is not allowed" : error.Value)}")];
    }

    private static LibrarySchema Build(JsonElement json)
    {
        LibrarySchema? schema = null;
        ExceptionDispatchInfo? failure = null;
        var thread = new Thread(
            () =>
            {
                try
                {
                    schema = LibrarySchema.Build(json, new() { Dialect = GuardedDialect, SchemaRegistry = new() });
                }
                catch (Exception e)
                {
                    failure = ExceptionDispatchInfo.Capture(e);
                }
            },
            BuildStackBytes);
        thread.Start();
        thread.Join();
        failure?.Throw();
        return schema!;
    }

    private static bool IsFalse(Subschema schema) => schema is { Types: JsonTypes.None, Values.Count: 0 };

    private static void Print(StringBuilder text, Subschema schema)
    {
        if (IsFalse(schema))
        {
            text.Append("false");
            return;
        }

        text.Append('{').AppendKey(Guard.Keyword).AppendNumber(schema.Number);
        if (schema.IsReferenced)
        {
            // The library looks an anchor up in a table, but goes through all definitions to follow a pointer.
            text.AppendKey("$anchor").AppendQuoted($"s{schema.Number}");
        }

        foreach (var (keyword, value) in schema.Values.Where(value => value.Key != "pattern"))
        {
            text.AppendKey(keyword).AppendJson(value);
        }

        foreach (var (keyword, part) in schema.Singles)
        {
            PrintPart(text.AppendKey(keyword), part);
        }

        foreach (var (keyword, list) in schema.Lists)
        {
            text.AppendKey(keyword).Append('[');
            list.ForEach(part => PrintPart(text.AppendComma(), part));
            text.Append(']');
        }

        foreach (var (keyword, map) in schema.Maps)
        {
            text.AppendKey(keyword).Append('{');
            foreach (var (name, part) in map)
            {
                PrintPart(text.AppendKey(name), part);
            }

            text.Append('}');
        }

        text.Append('}');
    }

    private static void PrintPart(StringBuilder text, Subschema part)
    {
        if (part.IsReferenced && !IsFalse(part))
        {
            text.Append('{').AppendKey("$ref").AppendQuoted($"#s{part.Number}").Append('}');
        }
        else
        {
            Print(text, part);
        }
    }

    private EvaluationResults Evaluate(JsonElement record, int chars, OutputFormat format)
    {
        _running = (_all, new Budget(Math.Min(StepsMax, 100_000 + (4L * chars)), "validating the record"));
        try
        {
            return _schema.Evaluate(record, new EvaluationOptions { OutputFormat = format });
        }
        finally
        {
            _running = default;
        }
    }

    private sealed class Guard : IKeywordHandler
    {
        public const string Keyword = "fastlog";

        public string Name => Keyword;

        public object? ValidateKeywordValue(JsonElement value) => value.GetInt32();

        public void BuildSubschemas(KeywordData keyword, BuildContext context)
        {
        }

        public KeywordEvaluation Evaluate(KeywordData keyword, EvaluationContext context)
        {
            var (schema, budget, value) = (_running.All[(int)keyword.Value!], _running.Budget, context.Instance);
            long items = value.ValueKind == JsonValueKind.Array ? value.GetArrayLength() : 0;
            budget.Spend(1
                + (context.EvaluationPath.SegmentCount / 32)
                + ((schema.Value("enum")?.GetArrayLength() ?? 0) / 1000)
                + (schema.Values.ContainsKey("uniqueItems") ? items * items / 1000 : 0));
            if (value.ValueKind == JsonValueKind.Object)
            {
                // The library matches these without a timeout, so it gets only what was seen to end.
                foreach (var pattern in schema.Map("patternProperties").Keys)
                {
                    value.EnumerateObject().ToList().ForEach(one => budget.IsMatch(schema.Patterns[pattern], one.Name));
                }
            }

            return value.ValueKind == JsonValueKind.String && schema.Value("pattern")?.GetString() is { } text
                && !budget.IsMatch(schema.Patterns[text], value.GetString()!)
                    ? new KeywordEvaluation { Keyword = "pattern", IsValid = false, Error = $"does not match {text}" }
                    : KeywordEvaluation.Ignore;
        }
    }
}
