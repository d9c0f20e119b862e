namespace FastLog.TestRunner;

/// <summary>What a run covers.</summary>
/// <param name="Built">These projects are built with all that they reference, and their tests run.</param>
/// <param name="Linted">These are held to the style.</param>
internal sealed record Selection(IReadOnlyList<Project> Built, IReadOnlyList<Project> Linted)
{
    /// <summary>Where these have tests that run, the long ones run too.</summary>
    public IReadOnlyList<Project> Long { get; init; } = [];

    /// <summary>The rooms with one of the words in their names, or with exactly these names.</summary>
    public static Selection OfWords(IReadOnlyList<Project> all, IReadOnlyList<string> words, bool isExact)
    {
        bool Fits(Project project, string word) => isExact
            ? project.Room.Equals(word, StringComparison.OrdinalIgnoreCase)
            : project.Name.Contains(word, StringComparison.OrdinalIgnoreCase);

        var tests = all.Where(project => project.HasTests).ToList();
        if (words.FirstOrDefault(word => !tests.Exists(project => Fits(project, word))) is { } unknown)
        {
            var rooms = string.Join(' ', tests.Select(project => project.Room).Order());
            throw new UsageException($"{unknown} has no tests for this run. These have: {rooms}");
        }

        var named = all.Where(project => words.Count == 0 || words.Any(word => Fits(project, word))).ToList();
        return new Selection(named, named);
    }

    /// <summary>What the changed files can affect.</summary>
    /// <param name="all">The solution.</param>
    /// <param name="changed">Added, changed and deleted files.</param>
    /// <param name="mentions">Tells whether the code of a project contains a text.</param>
    public static Selection OfChanges(
        IReadOnlyList<Project> all, IReadOnlyList<string> changed, Func<Project, string, bool> mentions)
    {
        var code = changed.Where(path => !IsDocument(path) && path != Durations.Path).ToList();
        if (code.Exists(path => !all.Any(project => project.Holds(path))))
        {
            // No reference says who depends on a script or on a shared setting of the build.
            return new Selection(all, all) { Long = all };
        }

        var edited = all.Where(project => code.Exists(project.Holds)).ToList();
        var affected = edited.ToList();
        for (var next = 0; next < affected.Count; next++)
        {
            affected.AddRange([.. all.Except(affected).Where(project => project.Inputs.Any(affected[next].Holds))]);
        }

        // The tests of the architecture read every file. Other tests name the documents that they read.
        var readers = all.Where(project => project.HasTests && changed.Any(path =>
            project.Room == "Architecture" || (IsDocument(path) && mentions(project, Path.GetFileName(path) + '"'))));
        return new Selection([.. affected.Union(readers)], edited)
        {
            Long = [.. all.Where(project => edited.Exists(one => one == project || project.Inputs.Any(one.Holds)))],
        };
    }

    /// <summary>The same without the tests of some rooms. Their source is still built and linted.</summary>
    public Selection WithoutTestsOf(IEnumerable<string> rooms)
    {
        bool Stays(Project project) => !project.HasTests || !rooms.Contains(project.Room);

        return this with { Built = [.. Built.Where(Stays)], Linted = [.. Linted.Where(Stays)] };
    }

    private static bool IsDocument(string path) =>
        Path.GetExtension(path) == ".md" || path.Split('/') is ["perf-reports", ..] or ["docs", "images", ..];
}
