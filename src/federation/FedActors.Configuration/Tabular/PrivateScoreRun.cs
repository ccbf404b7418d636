using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.SavedModels.Rescoring;

namespace FedActors.Configuration.Tabular;

/// <summary>What a <see cref="ScoreRun"/> with <c>person-privacy</c> does differently.</summary>
internal static class PrivateScoreRun
{
    /// <exception cref="HoconException">A private run cannot read the model's inputs.</exception>
    public static ScoredModel ReadModel(ConfigSection root, StartingModel from)
    {
        _ = from.Open();
        var saved = SavedModel.Open(from.Path);
        ScoredModel? model = ScoredModel.Read(saved) ?? ScoredModel.ReadPrivateLayers(saved);
        return saved.Card.Privacy is not null && model is { Fit.Kind: StudyPlan.TreesKind or StudyPlan.PrivateModelKind }
            ? model
            : throw root.Error("model.from", "a run with person-privacy can score only a linear model, network or trees that "
                + $"such a run has trained on tables, but {from.Path} holds another model. Remove the epsilon for exact scores.");
    }

    /// <summary>The model's file has made its columns and levels public, so it declares them.</summary>
    public static PersonPrivacy Declare(PersonPrivacy stated, ScoredModel model) => stated with
    {
        Numbers = [.. model.Columns.Where(column => column.Levels is null).Select(column => column.Name)
            .Where(name => !DataRequest.Names(stated.Bounds.Keys, name))],
        Levels = new SortedDictionary<string, IReadOnlyList<string>>(
            model.Columns.Where(each => each.Levels is not null).ToDictionary(each => each.Name, each => each.Levels!),
            StringComparer.Ordinal),
    };

    /// <summary>A private run draws its own test rows, so its plan states their share.</summary>
    public static ScoringOptions Protect(ScoringOptions run, PersonPrivacy privacy)
    {
        AnalysisSpec analysis = run.Plan.Analyses[0].With("test-share", $"{run.Data.TestShare}");
        return run with { PersonPrivacy = privacy, Data = run.Data with { Split = default }, Plan = new([analysis]) };
    }
}
