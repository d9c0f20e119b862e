using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace FastLog.Testing;

/// <summary>
/// Counts all that some objects keep alive, by walking their fields. So it also sees a table, queue or timer that no
/// test knows of. Nothing may change the objects meanwhile. Static fields are not walked.
/// </summary>
public sealed class ObjectCensus
{
    private const BindingFlags OwnFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly Dictionary<string, long> _counts = [];
    private readonly Dictionary<Type, List<(FieldInfo Field, string? Name)>> _fields = [];

    /// <summary>Counts now.</summary>
    /// <param name="roots">Where the walk begins.</param>
    /// <param name="isOutside">What is not counted or entered, such as a simulated disk.</param>
    public ObjectCensus(IEnumerable<object> roots, Func<object, bool> isOutside)
    {
        // What several fields share counts for each of them. Otherwise the order of a hash table would decide.
        var seen = new Dictionary<string, HashSet<object>>();
        var open = new Queue<(object? Value, string Holder)>(roots.Select(root => ((object?)root, "root")));
        while (open.TryDequeue(out var next))
        {
            if (next.Value is not { } value || value is MemberInfo or Assembly or Thread or Pointer
                || isOutside(value) || !(value is ValueType || SeenIn(next.Holder).Add(value)))
            {
                continue;
            }

            // An array counts by its length, so a queue of numbers shows too.
            _counts[next.Holder] = this[next.Holder] + ((value as Array)?.LongLength ?? 1);
            foreach (var element in ElementsOf(value))
            {
                open.Enqueue((element, next.Holder));
            }

            foreach (var (field, name) in IsImmutableCollection(value) ? [] : FieldsOf(value.GetType()))
            {
                open.Enqueue((field.GetValue(value), name ?? next.Holder));
            }
        }

        HashSet<object> SeenIn(string holder) =>
            seen.TryGetValue(holder, out var known) ? known : seen[holder] = new(ReferenceEqualityComparer.Instance);
    }

    /// <summary>The objects and array elements that a field holds, named as <c>Type._field</c>.</summary>
    public long this[string holder] => _counts.GetValueOrDefault(holder);

    /// <summary>Names each field that holds more than it did in an earlier census.</summary>
    public List<string> GrownSince(ObjectCensus earlier) =>
    [
        .. _counts.Where(count => count.Value > earlier[count.Key])
            .Select(count => $"{count.Key}: {earlier[count.Key]} -> {count.Value}"),
    ];

    private static IEnumerable ElementsOf(object value) =>
        IsImmutableCollection(value) || (value is Array && MayRefer(value.GetType().GetElementType()!))
            ? (IEnumerable)value
            : Array.Empty<object>();

    // Two versions of a collection share tree nodes, and how many depends on the hash seed, so only entries count.
    // Builders and iterators are nested types. They hold more than they list, so they count by their fields.
    private static bool IsImmutableCollection(object value) =>
        value is IEnumerable and not ValueType
        && value.GetType() is { Namespace: "System.Collections.Immutable", IsNested: false };

    private static bool MayRefer(Type type) => !type.IsPointer && !type.IsFunctionPointer && (!type.IsValueType
        || (bool)typeof(RuntimeHelpers).GetMethod(nameof(RuntimeHelpers.IsReferenceOrContainsReferences))!
            .MakeGenericMethod(type).Invoke(null, null)!);

    // The insides of .NET's collections have no name: they count for the field of ours that holds them.
    private List<(FieldInfo Field, string? Name)> FieldsOf(Type type)
    {
        if (!_fields.TryGetValue(type, out var fields))
        {
            var isOurs = type.Namespace?.StartsWith("FastLog", StringComparison.Ordinal) == true;
            _fields[type] = fields =
            [
                .. type.GetFields(OwnFields).Where(field => MayRefer(field.FieldType))
                    .Select(field => (field, isOurs ? $"{type.Name}.{field.Name}" : null)),
                .. type.BaseType is { } inherited ? FieldsOf(inherited) : [],
            ];
        }

        return fields;
    }
}
