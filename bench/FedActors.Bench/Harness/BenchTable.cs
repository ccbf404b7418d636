using System.Globalization;
using System.Text.RegularExpressions;

namespace FedActors.Bench.Harness;

/// <summary>Fills a layout from its records. Every missed mark appears, in its cell or else below the table.</summary>
internal sealed partial class BenchTable
{
    /// <summary>Stands in a cell whose figure the record lacks.</summary>
    public const string Absent = "not recorded";

    // Rows of one record can be equal, so each is known by its identity.
    private readonly HashSet<BenchRow> _shownMisses = new(ReferenceEqualityComparer.Instance);

    private BenchTable()
    {
    }

    public static string Render(BenchLayout layout, IReadOnlyDictionary<string, BenchResult> records)
    {
        var table = new BenchTable();
        string[] recorded = [.. layout.Benchmarks.Distinct().Where(records.ContainsKey)];
        List<string> lines =
        [
            .. layout.Lines.Select(line => table.FillLine(line.Text, records.GetValueOrDefault(line.Benchmark)?.Rows ?? [])),
            "",
        ];
        string[] otherMisses = [.. recorded.SelectMany(name => table.ListOtherMisses(layout, name, records[name]))];
        if (otherMisses.Length > 0)
        {
            lines.AddRange([.. otherMisses, ""]);
        }

        lines.AddRange([DescribeRecords(recorded, records), ""]);
        return string.Join('\n', lines);
    }

    private static string DescribeRecords(string[] names, IReadOnlyDictionary<string, BenchResult> records)
    {
        string Link(string name)
        {
            string form = records[name].Quick ? " --quick" : "";
            return $"[`{name}{form}`](benchmarks/{name}.json) at {records[name].Machine.Commit}";
        }

        return string.Join(' ', names
            .GroupBy(name => $"{records[name].Machine.Cpu}, {records[name].Machine.Cores} cores")
            .Select(machine => $"Recorded on {machine.Key}: {string.Join(", ", machine.Select(Link))}."));
    }

    private IEnumerable<string> ListOtherMisses(BenchLayout layout, string benchmark, BenchResult record) =>
        from row in record.Rows
        where row.Reached == false && !_shownMisses.Contains(row)
        let name = layout.Names.GetValueOrDefault((benchmark, row.What), $"`{benchmark}`, {row.What}")
        select $"* {name}: {$"**{row.FormatValue()}** {row.Unit}".TrimEnd()} {DescribeMiss(row)}";

    private static string DescribeMiss(BenchRow row) => $"(missed mark: {row.FormatTarget()})";

    private string FillLine(string line, IReadOnlyList<BenchRow> rows)
    {
        string firstLabel = Figure().Match(line).Groups["label"].Value;
        BenchRow[] fromFirst = [.. rows.SkipWhile(row => !HasLabel(row, firstLabel))];
        return string.Join('|', line.Split('|').Select(cell => FillCell(cell, rows, fromFirst)));
    }

    /// <param name="fromFirst">The row of the line's first figure, and those after it.</param>
    private string FillCell(string cell, IReadOnlyList<BenchRow> rows, BenchRow[] fromFirst)
    {
        List<BenchRow> misses = [];
        string text = Figure().Replace(cell, figure =>
        {
            BenchRow[] found = FindRows(figure, rows, fromFirst);
            string pattern = figure.Groups["note"].Value;
            if (pattern != "")
            {
                return FormatRange(found.SelectMany(row => ReadNote(row, pattern)));
            }

            if (found is [{ Reached: false } missed])
            {
                misses.Add(missed);
                return $"**{missed.FormatValue()}**";
            }

            return FormatRange(found.Select(row => row.FormatValue()));
        });

        _shownMisses.UnionWith(misses);
        return misses is [] ? text : $"{text}{string.Join(' ', misses.Select(DescribeMiss))} ";
    }

    private static BenchRow[] FindRows(Match figure, IReadOnlyList<BenchRow> rows, BenchRow[] fromFirst)
    {
        string label = figure.Groups["label"].Value;
        if (label == "")
        {
            return [.. fromFirst.Take(1)];
        }

        if (figure.Groups["next"].Success)
        {
            return [.. fromFirst.Where(row => HasLabel(row, label)).Take(1)];
        }

        return [.. rows.Where(row => HasLabel(row, label))];
    }

    private static bool HasLabel(BenchRow row, string label) => Regex.IsMatch(row.What, $"^{TranslatePattern(label)}$");

    private static IEnumerable<string> ReadNote(BenchRow row, string pattern) =>
        Regex.Matches(row.Note ?? "", TranslatePattern(pattern)).Select(found => found.Groups[1].Value).DefaultIfEmpty(Absent);

    private static string TranslatePattern(string pattern) =>
        Regex.Escape(pattern).Replace(@"\*", ".*").Replace(@"\#", @"(-?\d+(?:\.\d+)?)");

    /// <summary>Returns the lowest and highest figure. A word such as "skipped" stands for the whole range.</summary>
    private static string FormatRange(IEnumerable<string> figures)
    {
        string[] sorted = [.. figures.Distinct().OrderBy(ParseNumber)];
        return sorted switch
        {
            [] => Absent,
            [var only] => only,
            [var word, ..] when ParseNumber(word) is null => word,
            [var lowest, .., var highest] => $"{lowest} to {highest}",
        };
    }

    private static double? ParseNumber(string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out double number) ? number : null;

    [GeneratedRegex(@"\{(?<next>> )?(?<label>[^}~]*?) ?(~ (?<note>[^}]+))?\}")]
    private static partial Regex Figure();
}
