using System.CommandLine;
using FastLog.Load.Local;
using FastLog.Load.Reports;
using FastLog.Load.Results;

namespace FastLog.Load.Commands;

/// <summary>The options that say where a result goes, and the writing of it.</summary>
internal sealed class ResultOutput(Command command)
{
    private readonly Option<string> _scenario = command.Value("--scenario", "A name for the result.", "");

    private readonly Option<bool> _json = command.Optional<bool>("--json", "Print the result as JSON.");

    private readonly Option<string?> _save = command.Optional<string?>(
        "--save", "Also write the result to this JSON file, for the commands compare, report and merge.", "FILE");

    private readonly Option<string?> _report = command.Optional<string?>(
        "--report", "Also write an HTML page with charts to this file. It works offline.", "FILE");

    /// <summary>Fails before a long run whose result could not be kept.</summary>
    /// <exception cref="FormatException">A file cannot be written.</exception>
    public void Check(ParseResult parsed, params string[] inputs) =>
        ResultFiles.CheckWritable(
            [(_save.Name, parsed.GetValue(_save)), (_report.Name, parsed.GetValue(_report))], inputs);

    /// <exception cref="FormatException">A file cannot be written.</exception>
    public void Write(LoadResult result, ParseResult parsed)
    {
        result = result with { Scenario = parsed.GetValue(_scenario)! };
        if (parsed.GetValue(_json))
        {
            Console.WriteLine(ResultJson.Write(result, isIndented: true));
        }
        else if (result.Local is not null)
        {
            Console.WriteLine($"{LocalText.Render(result)}\nThe report is {parsed.GetValue(_report)}.");
        }
        else
        {
            ResultTable.Print(result);
        }

        if (parsed.GetValue(_save) is { } file)
        {
            ResultFiles.Write(file, ResultJson.Write(result, isIndented: true) + "\n");
        }

        if (parsed.GetValue(_report) is { } page)
        {
            ResultFiles.Write(page, ReportPage.Render(NamedRun.OfAll([(parsed.GetValue(_save) ?? page, result)])));
        }
    }
}
