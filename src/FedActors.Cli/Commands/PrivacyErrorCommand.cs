using System.Text.Json.Nodes;
using FedActors.Analyses.Privacy;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors privacy error</c>: predicts the noise in a private study's results, without data or cost.</summary>
internal static class PrivacyErrorCommand
{
    private const int SitesMax = 10_000;

    private static readonly Option<string?> File = Options.Text("--config", "FILE.conf", "The run file. Default: a count.");
    private static readonly Option<double?> Epsilon = Options.Positive("--epsilon", "Replaces person-privacy.epsilon.");
    private static readonly Option<int?> People = Options.Count("--people", "The expected number of people over all sites.");
    private static readonly Option<int?> Sites = Options.Count("--sites", "The number of sites. Default: those in run.sites.");

    public static Command Build() => new DocumentedCommand(
        "error", "Show the error that person-privacy will cause in counts, analyses or trees. Nothing is spent.",
        "fedactors privacy error --epsilon 0.1 --sites 3",
        "fedactors privacy error --config credit.conf --people 20000 --sites 3")
    {
        File, Epsilon, People, Sites, Options.Set, Options.Json,
    }.Does(parsed =>
    {
        if (Read(parsed) is not { } options || options.PrivateStudy() is not { } run)
        {
            throw new UsageException("specify --epsilon, or set person-privacy.epsilon.");
        }

        int people = parsed.GetValue(People) ?? (run.Plan.CountsPeople ? 1 : throw new UsageException("specify --people N."));
        int stated = options.Run.Sites is [] ? options.Run.MembersExpected ?? 0 : options.Run.Sites.Count;
        int sites = (parsed.GetValue(Sites) ?? stated) is > 0 and <= SitesMax and var count ? count
            : throw new UsageException($"specify --sites N, from 1 to {SitesMax}.");
        bool isMasked = sites >= SecAggSetting.CohortMin && options.IsMaskedWith(sites);
        Study[] cases = [.. new[] { 0, PersonPrivacy.ColludersDefault, sites }
            .Select(colluders => run.For(new string[sites], isMasked, colluders)).DistinctBy(study => study.Privacy)];
        var errors = cases.SelectMany(study => Errors(run, study, people), (study, each) => (study.Privacy!.Colluders, Of: each))
            .ToArray();
        JsonAnswer.Print(
            parsed,
            () => new JsonObject
            {
                ["epsilon"] = run.Privacy.Epsilon, ["delta"] = run.Privacy.Delta, ["masked"] = isMasked,
                ["errors"] = JsonAnswer.List(errors, each => new JsonObject
                {
                    ["analysis"] = each.Of.Analysis, ["figure"] = each.Of.Figure, ["colluders"] = each.Colluders,
                    ["margin"] = each.Of.Margin,
                }),
            },
            [
                $"At epsilon {run.Privacy.Epsilon} and {Figures.Count(sites, "site")}, the noise stays within about "
                    + "these margins 19 times in 20:",
                .. StudyText.Table(
                [
                    ["", .. cases.Select(study => Figures.Count(study.Privacy!.Colluders, "colluder"))],
                    .. errors.GroupBy(
                        each => $"{each.Of.Analysis}: {each.Of.Figure}", each => $"± {StudyNumbers.Value(each.Of.Margin)}")
                        .Select(row => (string[])[row.Key, .. row]),
                ]),
                isMasked
                    ? "The highest node.policy.colluders of any site applies; the default is all for models, and otherwise 1."
                    : "Without masks, each site adds the full noise.",
            ]);
    });

    /// <summary>Returns null if the file describes no study.</summary>
    private static StudyOptions? Read(ParseResult parsed)
    {
        string[] changes = parsed.GetValue(Epsilon) is { } epsilon
            ? [.. parsed.Settings, $"{PersonPrivacy.Name}.epsilon={epsilon}"] : parsed.Settings;
        ConfigSection root = parsed.GetValue(File) is { } file
            ? ConfigurationLoader.Load(ConfigurationFile.Require(file), changes)
            : ConfigurationLoader.Parse($"analysis.kind = {StudyPlan.CountKind}", "the command line", changes);
        if (TabularSettings.Reader.ReadAlone(root) is not StudyOptions options)
        {
            return null;
        }

        StudyReader.RequireInstalled(root, options);
        return options;
    }

    private static IEnumerable<(string Analysis, string Figure, double Margin)> Errors(PrivateStudy run, Study study, int people)
    {
        var noise = new StudyNoise(study, run.Plan.Analyses.Count);
        return run.Plan.Analyses.Zip(run.Create(study)).SelectMany(
            each => each.Second.Errors(people, layout => noise.For(layout).Deviation),
            (each, error) => (each.First.Name, error.Figure, error.Margin));
    }
}
