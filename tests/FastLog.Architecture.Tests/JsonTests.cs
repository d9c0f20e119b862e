using FastLog.Architecture.Tests.Compiled;
using Mono.Cecil;

namespace FastLog.Architecture.Tests;

/// <summary>JSON comes from source generators, which know only the types that a context names.</summary>
public sealed class JsonTests
{
    // Otherwise the command would fail only when somebody gives it --json.
    [Fact]
    public void Every_result_that_a_command_prints_is_named_in_CommandJson()
    {
        var types = Product.Project("FastLog.Server").Module.GetTypes().ToList();
        var named = types.Single(type => type.Name == "CommandJson").CustomAttributes
            .Where(attribute => attribute.AttributeType.Name == "JsonSerializableAttribute")
            .Select(attribute => ((TypeReference)attribute.ConstructorArguments[0].Value).FullName)
            .ToHashSet();
        var printed = (
            from type in types
            where !IsPrinter(Use.Outermost(type))
            from call in type.Methods.SelectMany(method => method.Body?.Instructions ?? [])
                .Select(instruction => instruction.Operand).OfType<GenericInstanceMethod>()
            where IsPrinter(call.DeclaringType)
            select (Caller: Use.Outermost(type).Name, Result: call.GenericArguments[0].FullName)).ToList();

        Assert.NotEmpty(printed);
        Findings.AssertNone(printed.Where(one => !named.Contains(one.Result))
            .Select(one => $"{one.Caller} prints {one.Result}, which CommandJson does not name"));

        static bool IsPrinter(TypeReference type) => type.Name is "CommandOutput" or "Bundle";
    }

    // An enum without a converter is written as a number, and no error says so. Only the cluster's manifest in the
    // object store means numbers: they are the codes of Kafka's protocol.
    [Fact]
    public void Every_enum_is_written_by_its_name()
    {
        var enums = (
            from project in Product.Projects
            from context in project.Module.GetTypes()
            where context.BaseType?.Name == "JsonSerializerContext" && context.Name != "ClusterManifestJson"
            from known in context.Properties.Select(property => property.PropertyType).OfType<GenericInstanceType>()
            let type = known.GenericArguments[0]
            where type is { IsValueType: true, IsGenericInstance: false } && type.Namespace.StartsWith("FastLog")
            where type.Resolve().IsEnum
            select (Context: context, Type: type.Resolve())).ToList();

        Assert.NotEmpty(enums);
        Findings.AssertNone(enums.Where(one => !HasNames(one.Context, one.Type))
            .Select(one => $"{one.Context.Name} has no converter for {one.Type.FullName}"));
    }

    // A list of converters spells the names in its own way, so it must also have the enums that bring a converter.
    private static bool HasNames(TypeDefinition context, TypeDefinition type)
    {
        var options = context.CustomAttributes
            .Where(attribute => attribute.AttributeType.Name == "JsonSourceGenerationOptionsAttribute")
            .SelectMany(attribute => attribute.Properties)
            .ToDictionary(option => option.Name, option => option.Argument.Value);
        return options.GetValueOrDefault("Converters") is CustomAttributeArgument[] converters
            ? converters.Any(converter => converter.Value is GenericInstanceType { GenericArguments: [var converted] }
                && converted.FullName == type.FullName)
            : options.GetValueOrDefault("UseStringEnumConverter") is true
                || type.CustomAttributes.Any(attribute => attribute.AttributeType.Name == "JsonConverterAttribute");
    }
}
