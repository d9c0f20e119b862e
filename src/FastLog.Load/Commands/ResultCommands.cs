using System.CommandLine;
using FastLog.Load.Merging;
using FastLog.Load.Reports;

namespace FastLog.Load.Commands;

/// <summary>The commands that work on saved results and connect to nothing.</summary>
internal static class ResultCommands
{
    public static Command Report() => Page(
        new("report", "Write an HTML page with the charts and conditions of a saved result."),
        isOfSeveral: false,
        "report.html");

    public static Command Compare() => Page(
        new("compare", "Put saved results side by side on an HTML page, and warn where their conditions differ."),
        isOfSeveral: true,
        "comparison.html");

    public static Command Merge()
    {
        var command = new Command(
            "merge", "Add up the saved results of generators that ran together, with percentiles over all records.");
        var files = Files(command, isOfSeveral: true);
        var output = new ResultOutput(command);
        command.SetWork(parsed =>
        {
            var runs = ResultFiles.Read(parsed.GetRequiredValue(files));
            output.Check(parsed, parsed.GetRequiredValue(files));
            output.Write(ResultMerge.Of(runs), parsed);
        });
        return command;
    }

    private static Command Page(Command command, bool isOfSeveral, string pageDefault)
    {
        var files = Files(command, isOfSeveral);
        var page = command.Value("--report", "The page to write. It works offline.", pageDefault, "FILE");
        command.SetWork(parsed =>
        {
            var (runs, path) = (ResultFiles.Read(parsed.GetRequiredValue(files)), parsed.GetRequiredValue(page));
            ResultFiles.CheckWritable([(page.Name, path)], parsed.GetRequiredValue(files));
            ResultFiles.Write(path, ReportPage.Render(runs));
            parsed.InvocationConfiguration.Output.WriteLine($"{ReportText.Render(runs)}\nThe page is {path}.");
        });
        return command;
    }

    private static Argument<string[]> Files(Command command, bool isOfSeveral)
    {
        var files = new Argument<string[]>("RESULT")
        {
            Description = "A file that --save or --json wrote. The run is named by its --scenario, or by the file.",
            Arity = ArgumentArity.OneOrMore,
        };
        files.Validators.Add(given =>
        {
            if (isOfSeveral ? given.Tokens.Count == 1 : given.Tokens.Count > 1)
            {
                given.AddError(
                    isOfSeveral ? $"{command.Name} needs two results or more." : "Use compare for several results.");
            }
        });
        command.Add(files);
        return files;
    }
}
