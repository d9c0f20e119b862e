using System.Collections.Generic;
using System.Linq;
using FastLog.Protocol.Generator.Model;

namespace FastLog.Protocol.Generator.Emission;

/// <summary>Writes how the errors in a response are found, for all structs that have any, by the schema's <c>error</c>
/// fields.</summary>
internal sealed class ErrorsEmitter
{
    private readonly HashSet<string> _names = new();

    public ErrorsEmitter(MessageModel message)
    {
        // A struct has errors of its own, or in a struct inside of it; schemas do not nest deeper than a few levels.
        var structs = message.Structs.Append(message.Root).ToList();
        while (structs.Any(owner => owner.Fields.Any(HasErrors) && _names.Add(owner.Name)))
        {
        }
    }

    /// <summary>Writes the method that every response has, empty where nothing can fail.</summary>
    public void EmitResponse(CodeWriter code, StructModel root)
    {
        code.Line("/// <inheritdoc/>").Open("public bool CollectErrors(IErrorCollector errors)");
        EmitBody(code, root, "null", "default");
    }

    /// <summary>Writes the method of a struct inside of a response, if it has errors.</summary>
    public void EmitStruct(CodeWriter code, StructModel owner)
    {
        if (_names.Contains(owner.Name))
        {
            code.Open("internal bool CollectErrors(IErrorCollector errors, string? topic, global::System.Guid id)");
            EmitBody(code, owner, "topic", "id");
        }
    }

    private bool HasErrors(FieldModel field) =>
        field.Type.Wire == WireType.Error
            || (field.Type.Wire == WireType.Struct && _names.Contains(field.Type.StructName!));

    private static string? Find(StructModel owner, WireType type, params string[] names) => owner.Fields
        .Find(field => field.Type.Wire == type && !field.Type.IsArray && names.Contains(field.Name))?.Name;

    // A struct that names no topic is about that of the struct around it.
    private void EmitBody(CodeWriter code, StructModel owner, string topic, string id)
    {
        topic = Find(owner, WireType.String, "Topic", "TopicName")
            ?? (owner.Name.Contains("Topic") ? Find(owner, WireType.String, "Name") : null)
            ?? topic;
        id = Find(owner, WireType.Uuid, "TopicId") ?? id;
        var partition = Find(owner, WireType.Int32, "PartitionIndex", "Partition", "Index") ?? "null";
        var message = Find(owner, WireType.String, FieldModel.ErrorMessage) ?? "null";
        var inner = $"CollectErrors(errors, {topic}, {id})";
        code.Line("var hasAny = false;");
        foreach (var field in owner.Fields.Where(HasErrors))
        {
            if (field.Type.Wire == WireType.Error)
            {
                code.Open($"if ({field.Name} != ErrorCode.None)")
                    .Line($"errors.Add({field.Name}, new ErrorPlace({topic}, {id}, {partition}), {message});")
                    .Line("hasAny = true;")
                    .Close();
            }
            else if (field.Type.IsArray)
            {
                var list = field.IsNullable ? $"{field.Name} ?? new()" : field.Name;
                code.Open($"foreach (var item in {list})").Line($"hasAny |= item.{inner};").Close();
            }
            else
            {
                code.Line($"hasAny |= {field.Name}{(field.IsNullable ? "?" : "")}.{inner} == true;");
            }
        }

        code.Line("return hasAny;").Close().Line();
    }
}
