using System.Globalization;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer<FastLog.TestOrder>]
[assembly: TestMethodOrderer<FastLog.TestOrder>]

namespace FastLog;

/// <summary>
/// Starts the classes that took longest first, so that no project ends with one class running alone. Everything else
/// runs in the order of its name, which is the same in every clone. Each test project compiles this file.
/// </summary>
internal sealed class TestOrder : ITestCollectionOrderer, ITestMethodOrderer
{
    IReadOnlyCollection<T> ITestCollectionOrderer.OrderTestCollections<T>(IReadOnlyCollection<T> collections)
    {
        var lines = Environment.GetEnvironmentVariable("FASTLOG_TEST_DURATIONS") is { } path
            ? File.ReadAllLines(path)
            : [];
        var seconds = lines.Select(line => line.Split(' ', 2))
            .ToDictionary(words => words[1], words => int.Parse(words[0], CultureInfo.InvariantCulture));

        // A collection that a test has named holds several classes, which run in turn. It starts first.
        int SecondsOf(ITestCollection collection) =>
            collection.TestCollectionDisplayName.Split(' ') is ["Test", "collection", "for", var name, ..]
                ? seconds.GetValueOrDefault(name)
                : int.MaxValue;

        return
        [
            .. collections.OrderByDescending(collection => SecondsOf(collection))
                .ThenBy(collection => collection.TestCollectionDisplayName, StringComparer.Ordinal),
        ];
    }

    IReadOnlyCollection<T?> ITestMethodOrderer.OrderTestMethods<T>(IReadOnlyCollection<T?> methods)
        where T : default => [.. methods.OrderBy(method => method?.MethodName, StringComparer.Ordinal)];
}
