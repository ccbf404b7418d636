using FedActors.Analyses.SavedModels.Rescoring;

namespace FedActors.Configuration.Tabular;

/// <summary>The run that compares the model of a successor with its predecessor's, on the successor's rows and sites.</summary>
internal static class ComparisonRun
{
    /// <param name="pair">The two models, which the seed nodes have as <paramref name="stored"/>.</param>
    public static ScoringOptions Create(
        FederationOptions successor, string name, IReadOnlyList<string> sites, ScoredModel pair, AnalysisSpec analysis,
        Sha256Digest stored)
    {
        (RunOptions trained, DataOptions data) = (successor.Run, successor.Data);
        bool isRegression = pair.Columns.First(column => column.Name == pair.Label).Levels is null;
        FederationOptions shared = successor.Reader.Defaults with
        {
            Name = name, Project = successor.Project, Seed = successor.Seed, Description = successor.Description,
            Link = successor.Link! with { Compared = successor.Name },
            Data = data with
            {
                Schema = null, ColumnOrder = [], Split = SplitKind.Shared,
                Request = data.Request with { Label = pair.Label, Regression = isRegression },
            },
            Run = FederationSettings.Defaults.Run with
            {
                Sites = sites, WaitMax = trained.WaitMax, SetupWaitMax = trained.SetupWaitMax, Receipts = trained.Receipts,
                Encryption = successor is StudyOptions ? trained.Encryption : null,
            },
        };
        return new ScoringOptions(shared, new StudyPlan([analysis]) { SharesHoldOut = true }, new($"sha256:{stored}"))
        {
            MasksByDefault = successor is not StudyOptions { MasksByDefault: false },
        };
    }
}
