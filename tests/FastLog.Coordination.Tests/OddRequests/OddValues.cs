using System.Collections;
using System.Reflection;
using FastLog.Protocol;

namespace FastLog.Coordination.Tests.OddRequests;

/// <summary>Replaces fields of a usual request by values that the wire can carry, but no usual client sends.</summary>
internal sealed class OddValues(Random random, Func<IEnumerable<Guid>> topicIds)
{
    // The last is what 20,000 bytes that are not UTF-8 are decoded to. It is too long to be written again.
    private static readonly string[] Texts =
    [
        "", " ", "\0", "t", "u", "log", "0", "1", "a", "b", "g", "range", "uniform", "consumer", "a:b", ".*", "(",
        "\uFFFD", "\U0001F600", new('x', short.MaxValue), new('\uFFFD', 20_000),
    ];

    private static readonly long[] Numbers =
        [0, 0, 1, 1, 2, 3, 5, -1, -1, -2, -3, 1_000, short.MaxValue, int.MaxValue, int.MinValue, long.MaxValue];

    private readonly NullabilityInfoContext _nullability = new();

    public T Pick<T>(params IReadOnlyList<T> values) => values[random.Next(values.Count)];

    public long Number() => random.Next(30) == 0 ? long.MinValue : Pick(Numbers);

    public string Text() => Pick(Texts);

    /// <summary>Changes none, a few or many of the fields, at any depth.</summary>
    public T Distort<T>(T message)
        where T : IMessageStruct
    {
        Distort(message, Pick(0, 0, 0.05, 0.1, 0.3));
        return message;
    }

    private void Distort(object message, double share)
    {
        foreach (var field in message.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance))
        {
            if (field.SetMethod is { IsPublic: true } && random.NextDouble() < share)
            {
                var isNull = _nullability.Create(field).ReadState == NullabilityState.Nullable && random.Next(3) == 0;
                field.SetValue(message, isNull ? null : Make(field.PropertyType));
            }

            switch (field.GetValue(message))
            {
                case IMessageStruct part:
                    Distort(part, share);
                    break;
                case IEnumerable list and not string:
                    DistortList(list, share);
                    break;
            }
        }
    }

    private void DistortList(IEnumerable list, double share)
    {
        var (type, items) = (list.GetType(), list.Cast<object>().ToList());
        items.OfType<IMessageStruct>().ToList().ForEach(item => Distort(item, share));
        if (random.NextDouble() < share / 2)
        {
            type.GetMethod(nameof(MessageList<>.Clear))!.Invoke(list, []);
        }

        while (random.NextDouble() < share * 1.5)
        {
            var repeats = items.Count > 0 && random.Next(2) == 0;
            var item = repeats ? Pick<object>(items) : Make(type.GenericTypeArguments[0]);
            type.GetMethod(nameof(MessageList<>.Add))!.Invoke(list, [item]);
        }
    }

    private object Make(Type type)
    {
        var value = type == typeof(string) ? "" : Activator.CreateInstance(Nullable.GetUnderlyingType(type) ?? type)!;
        if (value is IMessageStruct)
        {
            Distort(value, 0.4);
        }

        return value switch
        {
            string => Text(),
            bool => random.Next(2) == 0,
            sbyte => (sbyte)Number(),
            short => (short)Number(),
            ushort => (ushort)Number(),
            int => (int)Number(),
            long => Number(),
            Guid => Pick<Guid>([Guid.Empty, Guid.AllBitsSet, .. topicIds()]),
            ReadOnlyMemory<byte> => new ReadOnlyMemory<byte>(random.GetItems<byte>([0, 0, 1, 255], random.Next(20))),
            _ => value,
        };
    }
}
