namespace FastLog.TestRunner.Tests;

public sealed class SelectionTests
{
    private const string Everything = "Architecture.Tests Load Load.Tests LoadGen LoadGen.Tests";

    private static readonly Project[] Solution =
    [
        new("src/Load/Load.csproj", [], HasTests: false),
        new("src/LoadGen/LoadGen.csproj", ["src/Load/"], HasTests: false),
        new("tests/Load/Load.Tests.csproj", ["src/Load/"], HasTests: true),
        new("tests/LoadGen/LoadGen.Tests.csproj", ["src/LoadGen/", "tests/Load/Golden/"], HasTests: true),
        new("tests/Architecture/Architecture.Tests.csproj", [], HasTests: true),
    ];

    [Theory]
    [InlineData("src/Load/Rate.cs", Everything, "Load")]
    [InlineData("src/LoadGen/Run.cs", "Architecture.Tests LoadGen LoadGen.Tests", "LoadGen")]
    [InlineData("tests/Load/Golden/rows.tsv", "Architecture.Tests Load.Tests LoadGen.Tests", "Load.Tests")]
    [InlineData("docs/keys.md", "Architecture.Tests Load.Tests", "")]
    [InlineData("src/Load/LOAD.md", "Architecture.Tests", "")]
    [InlineData("Directory.Build.props", Everything, Everything)]
    [InlineData("tools/package.sh", Everything, Everything)]
    public void A_change_selects_what_it_can_affect(string path, string built, string linted)
    {
        var selection = Selection.OfChanges(
            Solution, [path], (project, text) => (project.Name, text) == ("Load.Tests", "keys.md\""));

        Assert.Equal((built, linted), (Names(selection.Built), Names(selection.Linted)));
    }

    [Theory]
    [InlineData("src/Load/Rate.cs", "Load Load.Tests LoadGen")]
    [InlineData("tests/LoadGen/RunTests.cs", "LoadGen.Tests")]
    [InlineData("docs/keys.md", "")]
    [InlineData("Directory.Build.props", Everything)]
    public void Long_tests_run_for_a_changed_project_and_its_direct_users(string path, string expected) =>
        Assert.Equal(expected, Names(Selection.OfChanges(Solution, [path], (_, _) => true).Long));

    [Fact]
    public void An_excepted_room_loses_only_its_own_tests() => Assert.Equal(
        "Architecture.Tests Load LoadGen LoadGen.Tests",
        Names(Selection.OfWords(Solution, [], isExact: false).WithoutTestsOf(["Load"]).Built));

    [Fact]
    public void No_change_selects_nothing() => Assert.Empty(Selection.OfChanges(Solution, [], (_, _) => true).Built);

    [Theory]
    [InlineData(true, "Load Load.Tests")]
    [InlineData(false, "Load Load.Tests LoadGen LoadGen.Tests")]
    public void A_word_selects_rooms(bool isExact, string built) =>
        Assert.Equal(built, Names(Selection.OfWords(Solution, ["load"], isExact).Built));

    [Fact]
    public void An_unknown_word_is_refused_with_the_known_ones() => Assert.EndsWith(
        "Architecture Load LoadGen",
        Assert.Throws<UsageException>(() => Selection.OfWords(Solution, ["Load", "Lod"], isExact: false)).Message);

    [Theory]
    [InlineData("--quik")]
    [InlineData("--quick --long")]
    [InlineData("--long=")]
    [InlineData("--changed main")]
    [InlineData("--expected-skips=missing")]
    public void A_wrong_command_line_is_refused(string line) =>
        Assert.Throws<UsageException>(() => Options.Parse(line.Split(' ')));

    private static string Names(IEnumerable<Project> projects) =>
        string.Join(' ', projects.Select(project => project.Name).Order(StringComparer.Ordinal));
}
