using System.Globalization;
using FastLog.LoadGen.Suite.Runs;

namespace FastLog.LoadGen;

/// <summary>The values of one figure over several runs.</summary>
internal sealed class Figure
{
    private readonly List<double> _values = [];

    public double Median => Medians.Of(_values) ?? double.NaN;

    /// <summary>One value of each run.</summary>
    public static Figure Of<T>(IEnumerable<T> runs, Func<T, double> value)
    {
        var figure = new Figure();
        figure._values.AddRange(runs.Select(value));
        return figure;
    }

    /// <summary>Prints a line of the table.</summary>
    public static void Print(string what, string measured, string goal = "") =>
        Console.WriteLine($"| {what} | {measured} | {goal} |");

    public static string Goal(string text, bool isMet) => $"{text}: {(isMet ? "met" : "MISSED")}";

    public void Add(double value) => _values.Add(value);

    /// <summary>The median and the range of the runs.</summary>
    public string Text(string unit, string format = "F2") =>
        $"{Number(Median, format)} {unit} ({Number(_values.Min(), format)} to {Number(_values.Max(), format)})";

    private static string Number(double value, string format) => value.ToString(format, CultureInfo.InvariantCulture);
}
