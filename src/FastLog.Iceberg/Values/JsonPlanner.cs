using FastLog.Iceberg.Format;
using FastLog.Schemas;
using FastLog.Schemas.JsonSchemas;

namespace FastLog.Iceberg.Values;

/// <summary>Chooses the columns for a JSON Schema. What has no single type stays JSON.</summary>
internal sealed class JsonPlanner : Planner
{
    private const int StepsMax = 1_000_000;

    private static readonly JsonPlan Text = new(JsonStep.Text) { Type = PrimitiveType.String };
    private static readonly JsonPlan PlainString = new(JsonStep.String) { Type = PrimitiveType.String };
    private static readonly JsonPlan Undeclared =
        new JsonPlan(JsonStep.Map) { Name = "_other" }.AsMap(PlainString, Text);

    private readonly Stack<HashSet<Subschema>> _enclosing = [];
    private int _steps;

    public static JsonPlan PlanRow(Subschema schema)
    {
        var plan = new JsonPlanner().PlanField([schema], "value", 0);
        return plan.Step == JsonStep.Object ? plan : new JsonPlan(JsonStep.Single).AsStruct([plan]);
    }

    private static bool HoldsText(JsonPlan plan) =>
        plan.Step is JsonStep.Array or JsonStep.Map ? HoldsText(plan.Children[^1]) : plan.Step == JsonStep.Text;

    private static bool HasProperties(Subschema rule) => rule.Maps.ContainsKey("properties");

    private static bool HasChildren(Subschema rule) =>
        HasProperties(rule) || rule.Singles.ContainsKey("items") || rule.Singles.ContainsKey("additionalProperties");

    /// <summary>What holds for every property that a rule does not name.</summary>
    private static Subschema OthersOf(Subschema rule) =>
        rule.Maps.ContainsKey("patternProperties") ? Subschema.Anything : rule.Single("additionalProperties");

    /// <summary>
    /// JSON gets a column of its own. If a string property later allows numbers too, one column would hold
    /// <c>1</c> for both the old "1" and the new 1.
    /// </summary>
    private JsonPlan PlanField(List<Subschema> schemas, string name, int depth)
    {
        var plan = PlanValue(schemas, name, depth);
        return plan with { Name = ColumnName(HoldsText(plan) ? $"{name}_json" : name, depth - 1) };
    }

    /// <summary>Plans a value that fits all of the schemas.</summary>
    private JsonPlan PlanValue(List<Subschema> schemas, string name, int depth)
    {
        CountColumn(depth);
        var types = TypesOf(schemas, 0);
        var rules = schemas.SelectMany(RulesOf).Where(HasChildren).Distinct().ToList();
        if (rules.Count > 0 && _enclosing.Any(outer => outer.SetEquals(rules)))
        {
            return Text;
        }

        _enclosing.Push([.. rules]);
        var plan = (types & ~JsonTypes.Null) switch
        {
            JsonTypes.Boolean => new(JsonStep.Boolean) { Type = PrimitiveType.Boolean },
            JsonTypes.Integer => new(JsonStep.Integer) { Type = PrimitiveType.Long },
            JsonTypes.Number or JsonTypes.Fraction => new(JsonStep.Number) { Type = PrimitiveType.Double },
            JsonTypes.String => PlainString,
            JsonTypes.Array => new JsonPlan(JsonStep.Array)
                .AsList(PlanValue(rules.ConvertAll(rule => rule.Single("items")), name, depth + 1)),

            // Many schemas list properties and leave "type": "object" out.
            JsonTypes.Object or (JsonTypes.All & ~JsonTypes.Null) when rules.Exists(HasProperties) =>
                PlanObject(rules, depth),
            JsonTypes.Object when TypesOf(rules.ConvertAll(OthersOf), 0) is not (JsonTypes.All or JsonTypes.None) =>
                new JsonPlan(JsonStep.Map).AsMap(PlainString, PlanValue(rules.ConvertAll(OthersOf), name, depth + 1)),
            _ => Text,
        };
        _enclosing.Pop();
        return plan with { Name = name };
    }

    private JsonPlan PlanObject(List<Subschema> rules, int depth)
    {
        Dictionary<string, int> positions = [];
        List<JsonPlan> fields = [];
        foreach (var property in rules.SelectMany(rule => rule.Map("properties")).GroupBy(one => one.Key))
        {
            positions[property.Key] = fields.Count;
            fields.Add(PlanField([.. property.Select(one => one.Value)], property.Key, depth + 1));
        }

        var plan = new JsonPlan(JsonStep.Object)
        {
            Positions = positions.GetAlternateLookup<ReadOnlySpan<char>>(),
            IsOpen = rules.TrueForAll(rule => OthersOf(rule).Types != JsonTypes.None),
        };
        return plan.AsStruct(plan.IsOpen ? [.. fields, Undeclared] : [.. fields]);
    }

    /// <summary>The subschemas that hold for every value but null. <see cref="TypesOf"/> has refused cycles.</summary>
    private IEnumerable<Subschema> RulesOf(Subschema schema)
    {
        var onlyChoices = schema.Choices
            .Select(choices => choices.FindAll(choice => (TypesOf([choice], 0) & ~JsonTypes.Null) != JsonTypes.None))
            .Where(choices => choices.Count == 1)
            .Select(choices => choices[0]);
        return schema.AllOf.Concat(onlyChoices).SelectMany(RulesOf).Append(schema);
    }

    /// <summary>The types that all of the schemas allow.</summary>
    private JsonTypes TypesOf(List<Subschema> schemas, int depth)
    {
        var types = JsonTypes.All;
        foreach (var schema in schemas)
        {
            if (depth > SchemaLimits.NestingMax || ++_steps > StepsMax)
            {
                throw new InvalidDataException("its references and choices are circular or too many");
            }

            types &= schema.Types & TypesOf(schema.AllOf, depth + 1);
            foreach (var choices in schema.Choices)
            {
                types &= choices.Aggregate(JsonTypes.None, (any, choice) => any | TypesOf([choice], depth + 1));
            }
        }

        return types;
    }
}
