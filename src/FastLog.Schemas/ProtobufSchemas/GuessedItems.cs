namespace FastLog.Schemas.ProtobufSchemas;

/// <summary>
/// Finds the items of a list whose fate an edit leaves open. <see cref="ItemPairs"/> guesses, which will do for
/// spelling. Fields that nobody sees, such as an account, must never go to another item by a guess.
/// </summary>
internal static class GuessedItems
{
    /// <summary>Their indexes before the edit.</summary>
    /// <param name="pairs">For each item after the edit, its index before.</param>
    /// <param name="before">What each item is known by: its content, or its key in a map.</param>
    /// <param name="after">The same after the edit.</param>
    /// <param name="fieldsBefore">The fields of an item, by their numbers.</param>
    /// <param name="fieldsAfter">The same after the edit.</param>
    public static IEnumerable<int> Of(
        int?[] pairs,
        List<string> before,
        List<string> after,
        Func<int, Dictionary<int, string>> fieldsBefore,
        Func<int, Dictionary<int, string>> fieldsAfter)
    {
        var byIsKept = pairs.Index().ToLookup(pair => pair.Item is { } was && before[was] == after[pair.Index]);
        var gone = Enumerable.Range(0, before.Count).Except(byIsKept[true].Select(pair => pair.Item!.Value)).ToList();
        var come = byIsKept[false].Select(pair => pair.Index).ToList();
        if (before.Count == after.Count && gone.SequenceEqual(come))
        {
            return AreEditedInPlace(gone, fieldsBefore, fieldsAfter) ? [] : gone;
        }

        // Of items that look the same, nobody can say which one was removed.
        var twins = gone.Select(was => before[was]).Intersect(after).ToHashSet();
        return Enumerable.Range(0, before.Count).Where(was => twins.Contains(before[was]))
            .Concat(come.Count > 0 ? gone : []);
    }

    /// <summary>Whether each item has changed in just one field: a new one may well share a value, such as a currency,
    /// with the one that it replaces. Several items must also each keep a value that only it had among them, such as
    /// its id, and have none that only another had.</summary>
    private static bool AreEditedInPlace(
        List<int> places, Func<int, Dictionary<int, string>> before, Func<int, Dictionary<int, string>> after)
    {
        if (places.Exists(at => CountChanged(before(at), after(at)) > 1))
        {
            return false;
        }

        var owners = places.SelectMany(at => before(at).Values, (at, text) => (at, text))
            .ToLookup(field => field.text, field => field.at);
        return places is [_] || places.TrueForAll(at => after(at).Values.Select(text => owners[text])
            .Where(found => found.Count() == 1).Select(found => found.First()).Distinct().SequenceEqual([at]));
    }

    private static int CountChanged(Dictionary<int, string> before, Dictionary<int, string> after) => before.Keys
        .Union(after.Keys).Count(number => before.GetValueOrDefault(number) != after.GetValueOrDefault(number));
}
