using System.Text.RegularExpressions;

namespace FedActors.Bench.Harness;

/// <summary>Renders records into the manual's page, which has a block between two comments for each table.</summary>
internal static partial class BenchPage
{
    public static IEnumerable<string> ListBlocks(string page) =>
        Block().Matches(page).Select(block => block.Groups["name"].Value);

    public static string WrapBlock(string name, string text) => $"<!-- bench {name} -->\n{text}\n<!-- end -->";

    /// <summary>Returns the benchmarks whose records the page's blocks show.</summary>
    public static IEnumerable<string> ListBenchmarks(string page, IReadOnlyDictionary<string, BenchLayout> layouts) =>
        ListBlocks(page).Where(layouts.ContainsKey).SelectMany(block => layouts[block].Benchmarks);

    /// <summary>Replaces every block. A record without a table is refused, because its missed marks would be left off.</summary>
    public static string Render(
        string page, IReadOnlyDictionary<string, BenchLayout> layouts, IReadOnlyDictionary<string, BenchResult> records)
    {
        if (ListBlocks(page).Except(layouts.Keys).FirstOrDefault() is { } unknown)
        {
            throw new InvalidDataException($"The block {unknown} has no layout. Add [{unknown}] to {BenchLayout.FileName}.");
        }

        if (records.Keys.Except(ListBenchmarks(page, layouts)).FirstOrDefault() is { } hidden)
        {
            throw new InvalidDataException($"No table shows the record {hidden}. Add \"@ {hidden}\" to {BenchLayout.FileName}.");
        }

        return Block().Replace(page, block =>
        {
            string name = block.Groups["name"].Value;
            return WrapBlock(name, BenchTable.Render(layouts[name], records));
        });
    }

    [GeneratedRegex(@"^<!-- bench (?<name>\S+) -->$.*?^<!-- end -->", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();
}
