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

    /// <summary>Whether just one field has changed, or else each changed item keeps a value that only it had among
    /// them, such as its id, and has none that only another had.</summary>
    private static bool AreEditedInPlace(
        List<int> places, Func<int, Dictionary<int, string>> before, Func<int, Dictionary<int, string>> after)
    {
        if (places is [var only] && before(only).Keys.Union(after(only).Keys).Count() == 1)
        {
            return true;
        }

        var owners = places.SelectMany(at => before(at).Values, (at, text) => (at, text))
            .ToLookup(field => field.text, field => field.at);
        return places.TrueForAll(at => after(at).Values.Select(text => owners[text])
            .Where(found => found.Count() == 1).Select(found => found.First()).Distinct().SequenceEqual([at]));
    }
}
