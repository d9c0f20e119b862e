using System.Linq;
using FastLog.Protocol.Generator.Model;

namespace FastLog.Protocol.Generator.Emission;

/// <summary>Writes a request's <c>ErrorResponse</c>, and <c>Fail</c> for the structs that it is made of.</summary>
internal static class ErrorAnswerEmitter
{
    public static void EmitErrorResponse(CodeWriter code, ErrorAnswer answer)
    {
        var type = answer.Struct.Name;
        var version = DependsOnVersion(answer) ? "short version" : "short version = HighestVersion";
        code.Line("/// <inheritdoc/>").Open($"public {type} ErrorResponse(ErrorCode error, {version})")
            .Line($"var entry0 = new {type}();");
        EmitEntry(code, answer, "this", 0);
        code.Line("return entry0;").Close().Line()
            .Line("IResponse IRequest.ErrorResponse(ErrorCode error, short version) => ErrorResponse(error, version);")
            .Line();
    }

    /// <summary>What the error answer says of a struct, if that can be turned into an error by itself.</summary>
    public static ErrorAnswer? FindFailable(ErrorAnswer answer, StructModel model) => answer.Struct == model
        ? answer.IsFailable ? answer : null
        : answer.Lists.Select(list => FindFailable(list.Entry, model)).FirstOrDefault(found => found is not null);

    public static void EmitFail(CodeWriter code, ErrorAnswer answer)
    {
        code.Line("/// <inheritdoc/>").Open("public void Fail(ErrorCode error)");
        foreach (var field in answer.Struct.Fields)
        {
            if (ValueOnError(answer, field) is { } value)
            {
                code.Line($"{field.Name} = {value};");
            }
            else if (answer.Lists.Find(list => list.Field == field)?.Entry is { } entry)
            {
                if (entry.IsFailable)
                {
                    code.Open($"foreach (var item in {ItemsOf(field.Name, field)})")
                        .When(entry.Error is { } own ? $"item.{own.Name} == ErrorCode.None" : null, "item.Fail(error);")
                        .Close();
                }
            }
            else if (!answer.Names.Exists(name => name.Field == field))
            {
                code.Line(PropertyEmitter.ResetStatement(field));
            }
        }

        code.Close().Line();
    }

    private static bool DependsOnVersion(ErrorAnswer answer) =>
        answer.Struct.Fields.Exists(
            field => ValueOnError(answer, field) is not null && ConditionOf(answer, field) is not null)
        || answer.Names.Exists(name => ConditionOf(answer, name.Field) is not null)
        || answer.Lists.Exists(list => list.Entry.Versions != answer.Versions || DependsOnVersion(list.Entry));

    // Encoding drops an ignorable field by itself. An error is still left out, because errors are counted before that.
    private static string? ConditionOf(ErrorAnswer answer, FieldModel field) =>
        field.IsIgnorable && field != answer.Error ? null : field.Versions.ConditionWithin(answer.Versions);

    private static string ItemsOf(string list, FieldModel field) => field.IsNullable ? $"{list} ?? new()" : list;

    private static string? ValueOnError(ErrorAnswer answer, FieldModel field) => field switch
    {
        _ when field == answer.Error => "error",
        { Name: FieldModel.ErrorMessage } => "error.Message()",
        { OnError: "empty" } => "RecordsField.Empty",
        { OnError: { } value } => FieldFacts.DefaultLiteral(field with { Default = value }),
        _ => null,
    };

    private static void EmitEntry(CodeWriter code, ErrorAnswer answer, string asked, int depth)
    {
        var fields = answer.Struct.Fields.Where(field => field.Versions.Intersect(answer.Versions) is not null);
        foreach (var field in fields)
        {
            var name = answer.Names.Find(one => one.Field == field);
            if ((name is null ? ValueOnError(answer, field) : ValueOf(name, asked)) is { } value)
            {
                code.When(ConditionOf(answer, field), $"entry{depth}.{field.Name} = {value};");
            }
        }

        foreach (var same in answer.Lists.GroupBy(list => list.Field))
        {
            if (same.Key.Echo is { IsOnce: true })
            {
                var key = same.First().Entry.Names[0].Field.Type.ValueTypeName;
                code.Line($"var known{same.Key.Name} = new global::System.Collections.Generic.Dictionary<{key}, "
                    + $"{answer.Struct.Name}.{same.Key.Type.StructName}>();");
            }

            foreach (var list in same)
            {
                EmitList(code, list, list.Entry.Versions.ConditionWithin(answer.Versions), asked, depth + 1);
            }
        }
    }

    private static void EmitList(CodeWriter code, EchoedList list, string? condition, string asked, int depth)
    {
        if (condition is not null)
        {
            code.Line($"if ({condition})");
        }

        foreach (var source in list.Path)
        {
            var item = $"of{source.Name}{depth}";
            code.Open($"foreach (var {item} in {ItemsOf($"{asked}.{source.Name}", source)})");
            asked = item;
        }

        var (entry, field) = ($"entry{depth}", list.Field);
        var added = $"entry{depth - 1}.{(field.IsNullable ? $"Ensure{field.Name}()" : field.Name)}.Add()";
        if (field.Echo is { IsOnce: true })
        {
            var key = ValueOf(list.Entry.Names[0], asked);
            code.When(
                $"!known{field.Name}.TryGetValue({key}, out var {entry})",
                $"known{field.Name}[{key}] = {entry} = {added};");
        }
        else
        {
            code.Line($"var {entry} = {added};");
        }

        EmitEntry(code, list.Entry, asked, depth);
        list.Path.ForEach(_ => code.Close());
    }

    // A request may leave a name null in versions in which the response must not.
    private static string ValueOf(EchoedName name, string asked) => name.Source switch
    {
        null => asked,
        { NullableVersions: { } nullable } when name.Field.NullableVersions?.Covers(nullable) != true =>
            $"{asked}.{name.Source.Name} ?? \"\"",
        _ => $"{asked}.{name.Source.Name}",
    };
}
