using System.Reflection;

namespace FastLog.Packages.Tests.Released;

/// <summary>
/// Whoever uses a package goes on compiling and running with the next version: what was released stays. That covers
/// every package with a description of its own, and the types of other rooms that its members lead to.
/// <para>PublicMembers.txt has the public members of the last release. At a release it is replaced by
/// PublicMembers.now.txt, which the test writes beside itself.</para>
/// </summary>
public sealed class ReleasedMembersTests
{
    [Fact]
    public void No_released_public_member_is_gone_or_changed()
    {
        var folder = Path.Combine(AppContext.BaseDirectory, "Released");
        var members = PublicMembers().Distinct().Order(StringComparer.Ordinal).ToList();
        File.WriteAllLines(Path.Combine(folder, "PublicMembers.now.txt"), members);

        var released = File.ReadAllLines(Path.Combine(folder, "PublicMembers.txt"));

        Assert.NotEmpty(released);
        Assert.Equal("", string.Join('\n', released.Except(members)));
    }

    private static IEnumerable<string> PublicMembers() =>
        from type in ReachableTypes()
        from text in Members(type).Select(member => $"{type}: {member}{Value(member)}").Prepend($"{Kind(type)} {type}")
        select text;

    private static IEnumerable<Assembly> Packages() =>
        from folder in Directory.GetDirectories(Path.Combine(PackageFeed.Checkout, "src"))
        from project in Directory.GetFiles(folder, "*.csproj")
        let text = File.ReadAllText(project)
        where text.Contains("<Description>") && !text.Contains("<PackAsTool>")
        select Assembly.Load(Path.GetFileName(folder));

    private static HashSet<Type> ReachableTypes()
    {
        var found = new HashSet<Type>();
        Visit(Packages().SelectMany(package => package.GetExportedTypes()));
        return found;

        void Visit(IEnumerable<Type?> types)
        {
            foreach (var type in types.OfType<Type>().Where(one => !one.IsGenericParameter))
            {
                if (type.HasElementType)
                {
                    Visit([type.GetElementType()]);
                }
                else if (type.IsConstructedGenericType)
                {
                    Visit([type.GetGenericTypeDefinition(), .. type.GenericTypeArguments]);
                }
                else if (type.FullName!.StartsWith("FastLog.", StringComparison.Ordinal) && found.Add(type))
                {
                    Visit([type.BaseType, .. Members(type).SelectMany(TypesOf)]);
                }
            }
        }
    }

    private static IEnumerable<Type?> TypesOf(MemberInfo member) => member is MethodBase method
        ? [(method as MethodInfo)?.ReturnType, .. method.GetParameters().Select(parameter => parameter.ParameterType)]
        : [((FieldInfo)member).FieldType];

    private static IEnumerable<MemberInfo> Members(Type type) =>
        from member in type.GetMembers(
            BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static
                | BindingFlags.FlattenHierarchy)
        where member.DeclaringType!.Assembly == type.Assembly && !member.Name.Contains('<') && IsForOthers(member)
        select member;

    private static string Kind(Type type) =>
        type.IsEnum ? "enum" : type.IsValueType ? "struct" : type.IsInterface ? "interface" : "class";

    // The members of a property or an event tell for it.
    private static bool IsForOthers(MemberInfo member) => member switch
    {
        MethodBase method => method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly,
        FieldInfo field => field.IsPublic || field.IsFamily || field.IsFamilyOrAssembly,
        _ => false,
    };

    // Others' programs hold a constant's value, not its name.
    private static string Value(MemberInfo member) =>
        member is FieldInfo { IsLiteral: true } constant ? $" = {constant.GetRawConstantValue()}" : "";
}
