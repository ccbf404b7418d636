using System.Text.Json.Nodes;

namespace FedActors.Cli.Site;

/// <summary><c>fedactors site results</c>: prints the results that were computed for this site alone and never sent.</summary>
internal static class SiteResultsCommand
{
    public static Command Build()
    {
        Option<string?> run = Options.Text("--run", "NAME", "Show only this run.");
        return new DocumentedCommand(
            "results", "Show the results that are kept only at this site, such as whether the federated model outperforms one "
                + "trained on this site alone.",
            "fedactors site results --kit kits/anna", "fedactors site results --kit kits/anna --run heart-study --json")
        {
            run,
        }.AtSite((site, parsed) =>
        {
            string? name = parsed.GetValue(run);
            IReadOnlyList<SiteResult> all = site.Results();
            SiteResult[] chosen = [.. all.Where(each => name is null || each.Run == name)];
            JsonAnswer.Print(
                parsed,
                () => new JsonObject().And("results", JsonAnswer.List(chosen, each =>
                    JsonSerializer.SerializeToNode(each, SiteResults.Json.SiteResult))),
                chosen.SelectMany(Lines).Skip(1).DefaultIfEmpty(None(name, all)).Select(SafeText.Visible));
        });
    }

    /// <summary>
    /// Formats a result. If it has tables, the scalar statistics are omitted, because they repeat values from the tables.
    /// </summary>
    private static IEnumerable<string> Lines(SiteResult kept) =>
    [
        "", $"Run {kept.Run}, {SiteText.Time(kept.Time!.Value)}. This result has not left the site.", "",
        .. StudyText.Lines(kept.Result.Tables is [_, ..] ? kept.Result with { Statistics = null } : kept.Result),
    ];

    private static string None(string? run, IReadOnlyList<SiteResult> all) => all.Count == 0
        ? "This site has no local results. After a run of a built-in model, or with validation.folds, the node compares the "
            + "federated model with one trained on this site alone."
        : $"Run {run} has no local result at this site. Runs with local results: "
            + $"{string.Join(", ", all.Select(each => each.Run).Distinct())}.";
}
