namespace FastLog.Schemas;

/// <summary>A schema that another uses, under the name by which it does.</summary>
public sealed record ReferencedSchema(string Name, string Text);

/// <summary>Collects all that a schema refers to, each schema after those that it uses.</summary>
internal sealed class ReferencedSchemas(Func<SchemaReference, SchemaSource?>? find)
{
    private readonly HashSet<SchemaReference> _seen = [];
    private readonly List<ReferencedSchema> _found = [];
    private long _chars;

    public static List<ReferencedSchema> Of(SchemaSource source, Func<SchemaReference, SchemaSource?>? find)
    {
        var schemas = new ReferencedSchemas(find);
        schemas.Visit(source, 0);
        return schemas._found;
    }

    private void Visit(SchemaSource source, int depth)
    {
        SchemaLimits.CheckDepth(depth, "the chain of references");
        CheckSize(source.Text);
        foreach (var reference in source.References.Where(_seen.Add))
        {
            if (_seen.Count > SchemaLimits.ReferencesMax)
            {
                throw new SchemaTooLargeException($"the schema has more than {SchemaLimits.ReferencesMax} references");
            }

            var what = $"the reference {reference.Name} names version {reference.Version} of {reference.Subject}";
            var target = find?.Invoke(reference) ?? throw new SchemaException($"{what}, which does not exist");
            if (target.Type != source.Type)
            {
                throw new SchemaException($"{what}, which is {target.Type.Name()} and not {source.Type.Name()}");
            }

            Visit(target, depth + 1);
            _found.Add(new(reference.Name, target.Text));
        }
    }

    private void CheckSize(string text)
    {
        _chars += text.Length;
        if (text.Length > SchemaLimits.TextCharsMax)
        {
            throw new SchemaTooLargeException($"the schema has more than {SchemaLimits.TextCharsMax} characters");
        }

        if (_chars > SchemaLimits.TotalCharsMax)
        {
            throw new SchemaTooLargeException(
                $"the schema and its references have more than {SchemaLimits.TotalCharsMax} characters");
        }

        if (string.IsNullOrWhiteSpace(text))
        {
            throw new SchemaException("the schema is empty");
        }
    }
}
