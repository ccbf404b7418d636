using System.Text.RegularExpressions;

namespace FedActors.Bench.Harness;

/// <summary>Renders results into the manual's page, which has a block between two comments for each benchmark.</summary>
internal static partial class BenchPage
{
    public static IEnumerable<string> ListBlocks(string page) => Block().Matches(page).Select(block => block.Groups["name"].Value);

    public static string WrapBlock(string name, string text) => $"<!-- bench {name} -->\n{text}\n<!-- end -->";

    public static string ReplaceBlock(string page, string name, BenchResult result) =>
        Block().Replace(page, block => block.Groups["name"].Value == name ? WrapBlock(name, Render(name, result)) : block.Value);

    private static string Render(string name, BenchResult result)
    {
        Machine machine = result.Machine;
        string command = result.Quick ? $"bench {name} --quick" : $"bench {name}";
        return string.Join('\n',
        [
            $"`{command}`, [recorded](benchmarks/{name}.json) at commit {machine.Commit} on {machine.Cpu}, "
                + $"{machine.Cores} cores, {machine.Runtime}:",
            "",
            "| Measurement | Of | Figure | Mark | Note |",
            "|---|---|---|---|---|",
            .. result.Rows.Select(RenderRow),
            "",
        ]);
    }

    private static string RenderRow(BenchRow row)
    {
        string subject = row.Role == BenchRole.Ours ? "FedActors" : $"{row.Role}";
        string figure = row.Value is null ? row.FormatValue() : $"{row.FormatValue()} {row.Unit}";
        string[] cells = [row.What, subject, figure, row.FormatMark(), row.Note ?? ""];
        return $"| {string.Join(" | ", cells.Select(cell => cell.Replace("|", @"\|").ReplaceLineEndings(" ")))} |";
    }

    [GeneratedRegex(@"^<!-- bench (?<name>\S+) -->$.*?^<!-- end -->", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();
}
