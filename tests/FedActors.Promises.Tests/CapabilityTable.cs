using System.Text;

namespace FedActors.Promises.Tests;

/// <summary>Writes the manual's table of models and capabilities from the checks and their known gaps.</summary>
internal static class CapabilityTable
{
    private static readonly List<Exemption> Exemptions = [.. Check.All.SelectMany(check => check.Exemptions).Distinct()];

    public static string Write()
    {
        var text = new StringBuilder();
        void AddRow(string first, Func<Kind, string> cell) =>
            text.Append($"| {first} | {string.Join(" | ", Kind.All.Select(cell))} |\n");
        AddRow("Promise", kind => kind.Name);
        AddRow("---", _ => "---");
        foreach ((string subject, Check[] checks) in Check.BySubject)
        {
            AddRow($"**{subject}**", _ => "");
            Array.ForEach(checks, check => AddRow($"{check.Title} (`{check.Name}`)", kind => Describe(check, kind)));
        }

        text.Append("\nA number gives the reason why a promise does not apply:\n\n");
        text.AppendJoin("", Exemptions.Select((exemption, index) => $"{index + 1}. {exemption.Reason}\n"));
        text.Append("\n## Promises that are kept only by a warning\n\n| Check | What happens |\n|---|---|\n");
        text.AppendJoin("", ListWarnedPasses());
        text.Append("\n## Known gaps\n\n");
        text.Append(ListGaps().Any() ? "| Check | Kinds | What goes wrong |\n|---|---|---|\n" : "The common checks have none.\n");
        return text.AppendJoin("", ListGaps()).ToString();
    }

    private static string Describe(Check check, Kind kind)
    {
        if (check.FindExemption(kind) is { } exemption)
        {
            return $"({Exemptions.IndexOf(exemption) + 1})";
        }

        return new Cell(check, kind) switch
        {
            { Gaps: not [] } => "**gap**",
            { WarnedPass: not null } => "*warns*",
            _ => "yes",
        };
    }

    private static IEnumerable<string> ListWarnedPasses() =>
        from check in Check.All
        where check.WarnedPass is not null
        select $"| `{check.Name}` | {check.WarnedPass?.Description} |\n";

    private static IEnumerable<string> ListGaps() =>
        from check in Check.All
        from alike in KnownGaps.All.Where(gap => gap.Check == check.Name).GroupBy(gap => gap.Description, gap => gap.Subject)
        select $"| `{check.Name}` | {string.Join(", ", Kind.All.Select(kind => kind.Name).Intersect(alike))} | {alike.Key} |\n";
}
