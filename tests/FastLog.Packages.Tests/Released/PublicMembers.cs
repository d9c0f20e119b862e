using System.ComponentModel;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace FastLog.Packages.Tests.Released;

/// <summary>Describes all that a program can depend on in some packages, one member a line.</summary>
internal static class PublicMembers
{
    private const string Indent = "  ";

    private const BindingFlags Everything = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance
        | BindingFlags.Static | BindingFlags.FlattenHierarchy;

    /// <summary>The packages' types, and those of inner packages that they expose, each with its indented members.
    /// </summary>
    public static IEnumerable<string> Of(IEnumerable<Assembly> packages)
    {
        HashSet<Type> found = [];
        var waiting = new Queue<Type>(packages.SelectMany(package => package.GetExportedTypes()));
        while (waiting.TryDequeue(out var type))
        {
            if (type.HasElementType || type.IsConstructedGenericType)
            {
                waiting.Enqueue(type.GetElementType() ?? type.GetGenericTypeDefinition());
                Array.ForEach(type.GenericTypeArguments, waiting.Enqueue);
            }
            else if (type is { IsVisible: true, IsGenericParameter: false } && IsOurs(type) && found.Add(type))
            {
                ExposedBy(type).ToList().ForEach(waiting.Enqueue);
            }
        }

        return found.OrderBy(type => type.FullName, StringComparer.Ordinal).SelectMany(Of);
    }

    /// <summary>Pairs each line with its type. The type's own line has an empty member.</summary>
    public static IEnumerable<(string Type, string Member)> Parse(IEnumerable<string> lines)
    {
        var type = "";
        foreach (var line in lines)
        {
            var isMember = line.StartsWith(Indent, StringComparison.Ordinal);
            type = isMember ? type : line;
            yield return (type, isMember ? line.Trim() : "");
        }
    }

    private static bool IsOurs(Type type) => type.Assembly.FullName!.StartsWith("FastLog.", StringComparison.Ordinal);

    private static IEnumerable<Type> ExposedBy(Type type) => type.GetMembers().Where(IsForUsers)
        .SelectMany(member => member switch
        {
            MethodBase method => method.GetParameters().Select(one => one.ParameterType)
                .Append((method as MethodInfo)?.ReturnType),
            FieldInfo field => [field.FieldType],
            _ => [member as Type],
        })
        .Append(type.BaseType).OfType<Type>();

    // What is public only for our other projects is hidden from editors.
    private static bool IsForUsers(MemberInfo member) => !member.DeclaringType!.GetProperties()
        .Where(property => property.GetMethod == member || property.SetMethod == member)
        .Append(member)
        .Any(one => one.GetCustomAttribute<EditorBrowsableAttribute>()?.State == EditorBrowsableState.Never);

    private static IEnumerable<string> Of(Type type)
    {
        var bases = type.GetInterfaces().Except(type.BaseType?.GetInterfaces() ?? []).Append(type.BaseType)
            .OfType<Type>().Except([typeof(object), typeof(ValueType), typeof(Enum)]).Where(one => one.IsVisible);
        return type.GetMembers(Everything)
            .Where(member => member.DeclaringType!.Assembly == type.Assembly && !member.Name.Contains('<'))
            .Where(IsForUsers).Select(Describe).OfType<string>()
            .Concat(bases.Select(one => $": {Name(one, type)}"))
            .Distinct().Order(StringComparer.Ordinal)
            .Select(line => Indent + line.ReplaceLineEndings("\\n").TrimEnd())
            .Prepend($"{Kind(type)} {type}");
    }

    private static string Kind(Type type) => type switch
    {
        { IsEnum: true } => "enum",
        { IsByRefLike: true } => "ref struct",
        { IsValueType: true } => "struct",
        { IsInterface: true } => "interface",
        { IsAbstract: true, IsSealed: true } => "static class",
        { IsAbstract: true } => "abstract class",
        { IsSealed: true } => "sealed class",
        _ => "class",
    };

    // Properties and events appear as their accessors.
    private static string? Describe(MemberInfo member) => member switch
    {
        MethodBase { IsPublic: true } method => Signature(method),
        MethodBase method when method.IsFamily || method.IsFamilyOrAssembly => "protected " + Signature(method),
        FieldInfo { IsPublic: true } field => Signature(field),
        FieldInfo field when field.IsFamily || field.IsFamilyOrAssembly => "protected " + Signature(field),
        _ => null,
    };

    private static string Signature(MethodBase method)
    {
        var owner = method.ReflectedType!;
        var result = (method as MethodInfo)?.ReturnParameter;
        return When(method.IsStatic, "static ")
            + When(method.IsAbstract, "abstract ")
            + When(method is { IsVirtual: true, IsFinal: false, IsAbstract: false } && !owner.IsSealed, "virtual ")
            + When(result?.GetRequiredCustomModifiers().Contains(typeof(IsExternalInit)) == true, "init ")
            + (result is null ? "new" : $"{Name(result.ParameterType, owner)} {method.Name}")
            + (method.IsGenericMethod ? Arguments(method.GetGenericArguments(), owner) : "")
            + $"({string.Join(", ", method.GetParameters().Select(parameter => Signature(parameter, owner)))})";
    }

    private static string Signature(ParameterInfo parameter, Type owner) =>
        When(parameter.IsOut, "out ") + $"{Name(parameter.ParameterType, owner)} {parameter.Name}"
        + (parameter.IsOptional ? Value(parameter.RawDefaultValue) : "");

    // Programs hold a constant's value, not its name. The highest version that is known rises, by its nature.
    private static string Signature(FieldInfo field) =>
        When(field.IsStatic, field.IsLiteral ? "const " : "static ") + When(field.IsInitOnly, "readonly ")
        + $"{Name(field.FieldType, field.ReflectedType!)} {field.Name}"
        + (field is { IsLiteral: true, Name: not ("HighestVersion" or "NewestMetadataVersion") }
            ? Value(field.GetRawConstantValue())
            : "");

    // The namespaces of .NET and of the owner are left out.
    private static string Name(Type type, Type owner)
    {
        if (type.GetElementType() is { } element)
        {
            return Name(element, owner) + type.Name[element.Name.Length..];
        }

        var isNear = type.Namespace == owner.Namespace || type.Namespace?.Split('.')[0] == "System";
        var scope = type.DeclaringType is { } outer ? Name(outer, owner) + "." : When(!isNear, type.Namespace + ".");
        return When(!type.IsGenericParameter, scope) + type.Name.Split('`')[0]
            + When(type.IsConstructedGenericType, Arguments(type.GenericTypeArguments, owner));
    }

    private static string Arguments(Type[] types, Type owner) =>
        $"<{string.Join(", ", types.Select(type => Name(type, owner)))}>";

    private static string Value(object? value) =>
        value is string ? $" = \"{value}\"" : string.Create(CultureInfo.InvariantCulture, $" = {value ?? "default"}");

    private static string When(bool condition, string text) => condition ? text : "";
}
