using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.SavedModels.Rescoring;

namespace FedActors.Configuration.Tabular;

/// <summary>
/// <c>run.rounds = 0</c> in a study's run file: the run scores the model in <c>model.from</c>. It is stored as an analysis whose
/// settings come from the model's file, so that reading it again needs no file.
/// </summary>
internal static class ScoreRun
{
    private static readonly string[] Used =
    [
        "model.kind", "model.from", "model.horizon", "model.series", "model.known", "run.rounds", "training.automatic",
        .. from name in new[] { "label", "regression", "test-share" }
           from section in new[] { "data", "data.csv", "data.sql" }
           select $"{section}.{name}",
    ];

    /// <param name="stated">The options as specified in the file.</param>
    /// <param name="stored">The analyses in the file, which only stored settings need.</param>
    /// <exception cref="HoconException">The model cannot be scored with this run file.</exception>
    public static ScoringOptions Create(ConfigSection root, FederationOptions stated, StudyPlan? stored)
    {
        (StartingModel from, DataOptions data) = (stated.Model.From!, stated.Data with { Split = SplitKind.Shared });
        PersonPrivacy? privacy = stated.PersonPrivacy;
        AnalysisSpec analysis;
        if (from.IsStored)
        {
            analysis = stored is { ScoresModel: true }
                ? stored.Analyses[0]
                : throw root.Error("model.from", "found a digest, but scoring needs the model's columns. Name the model's file.");
        }
        else
        {
            ScoredModel model = privacy is null ? ReadModel(root, from) : PrivateScoreRun.ReadModel(root, from);
            privacy = privacy is null ? null : PrivateScoreRun.Declare(privacy, model);
            from = EarlierModels.Identify(from, isScored: true);
            (analysis, data) = (model.PlanScoring(), data with { Request = CreateRequest(root, data, model) });
        }

        FederationOptions shared = stated with
        {
            Model = new() { FromSplit = stated.Model.FromSplit }, Data = data, Validation = null,
        };
        var scoring = new ScoringOptions(shared, new StudyPlan([analysis]) { SharesHoldOut = true }, from);
        return privacy is null ? scoring : PrivateScoreRun.Protect(scoring, privacy);
    }

    /// <exception cref="HoconException">A run file for training in rounds is to score the model of a study.</exception>
    public static void RequireRounds(ConfigSection root, TrainingOptions options)
    {
        if (options is not { Run.RoundsMax: 0, Model.From: { IsStored: false } from }
            || ScoredModel.Read(SavedModel.Open(from.Path)) is not { Fit.Kind: var kind })
        {
            return;
        }

        string setting = StudyPlan.IsModelKind(kind) ? "model.kind" : "analysis.kind";
        throw root.Error(
            "model.from", $"{from.Path} holds another kind of model. Score it with a run that has {setting} = {kind}.");
    }

    /// <summary>Given a setting that analyses ignore, explains why scoring ignores it too, or returns null.</summary>
    public static string? WhyIgnored(string path, StudyPlan plan) => path switch
    {
        "data.time-column" or "data.time-format" when plan.Analyses[0].Settings.ContainsKey("label") => null,
        "data.time-column" or "data.time-format" =>
            "has no effect on the scores of a GLM or Cox model. Select later rows with data.where.",
        _ when Used.Contains(path) => null,
        _ => "has no effect with run.rounds = 0, which trains nothing.",
    };

    private static ScoredModel ReadModel(ConfigSection root, StartingModel from)
    {
        string kind = ModelCard.Read(from.Open().Notes, from.Path).Architecture?.Kind ?? "that of its run";
        return ScoredModel.Read(SavedModel.Open(from.Path)) ?? throw root.Error("model.from",
            $"{from.Path} holds a model that is trained in rounds. Score it with a run file whose model.kind is {kind}.");
    }

    private static DataRequest CreateRequest(ConfigSection root, DataOptions data, ScoredModel model)
    {
        DataRequest request = data.Request with { Derive = data.Request.Derive ?? model.Derived };
        if (model.Label is not { } label)
        {
            return request with { Label = null, Regression = null, TimeColumn = null };
        }

        if (data.Label is { } stated && !DataRequest.Names([label], stated))
        {
            throw root.Error("model.from", $"the model predicts \"{label}\", but the run's label is \"{stated}\". Correct one.");
        }

        bool isRegression = model.Columns.First(column => column.Name == label).Levels is null;
        return request with { Label = label, Regression = isRegression, TimeColumn = model.TimeColumn ?? request.TimeColumn };
    }
}
