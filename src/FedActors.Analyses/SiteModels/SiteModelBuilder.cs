using FedActors.Analyses.SavedModels.Blended;
using FedActors.Analyses.SavedModels.Fitted;
using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.SavedModels.Planned;

namespace FedActors.Analyses.SiteModels;

/// <summary>
/// Combines any built-in model of a table with what a site's own rows add, and assesses the result. See decision 76. A model
/// that reads the past of a series stays global, and keeps its <see cref="DeferredComparison"/>, as do images and text.
/// </summary>
internal sealed class SiteModelBuilder
{
    /// <summary>The site's models from earlier runs: that of the predecessor first, and then the latest.</summary>
    public IEnumerable<EarlierSiteModel> Earlier { get; init; } = [];

    /// <summary>The run's study; null if it trained in rounds. Some of its settings need a warning.</summary>
    public StudyPlan? Study { get; init; }

    /// <summary>Whether the run is known to have started from <c>model.from</c>.</summary>
    public bool IsPretrained { get; init; }

    /// <summary>Whether a run in rounds is known to have had class weights.</summary>
    public bool WeighsClasses { get; init; }

    /// <summary>The limit of the node's heap. Under a small one, the site's own model learns from a smaller sample.</summary>
    public long HeapBytes { get; init; } = long.MaxValue;

    /// <summary>Returns why the nature of a model allows no combination, or null.</summary>
    public static string? FindObstacle(TableModel model) => model switch
    {
        { Features: PlanFeatures { Plan.ReadsPast: true } } =>
            "the global model adapts by itself, because it reads the recent past of each of the site's series",
        { FurtherScores.Count: > 0 } => "a Cox model predicts relative hazards, in which a site's own level of risk cancels out",
        { Features.Label: null } => "the formula's outcome is an expression, and not a column. Compute it with data.derive",
        _ => null,
    };

    /// <summary>Works on the calling thread. If the model or the rows allow no combination, the result says why.</summary>
    /// <param name="global">The federation's model file.</param>
    public SiteModel Build(byte[] global, OwnRows own, CancellationToken cancellation)
    {
        try
        {
            var rows =
                new ModelRows(SavedModel.FromBytes(global, "the global model").Load(), own.Source.Table, own, cancellation);
            RowSplit split = FindObstacle(rows.Model) is null
                ? RowSplit.Create(own, rows)
                : new(Training: [], Test: [], own.Source.PeopleOf(own.Lines), Times: null);
            (SiteModel made, TableModel recommended) = Combine(global, own, rows, split, cancellation);
            return made with
            {
                Result = new EarlierReview(own, rows, split, recommended).AddTo(made.Result, Earlier, cancellation),
                ColumnRecord = ColumnRecord.Write(rows), TestLines = Array.ConvertAll(split.Test, row => own.Lines[row]),
            };
        }
        catch (Exception error) when (error is MalformedInputException or IOException)
        {
            return new(global, JoiningReview.RecommendGlobal(error.Message));
        }
    }

    private (SiteModel Made, TableModel Recommended) Combine(
        byte[] global, OwnRows own, ModelRows rows, RowSplit split, CancellationToken cancellation)
    {
        (SiteModel, TableModel) KeepGlobal(string reason) => (new(global, JoiningReview.RecommendGlobal(reason)), rows.Model);
        if (FindObstacle(rows.Model) is { } obstacle)
        {
            return KeepGlobal(obstacle);
        }

        try
        {
            bool isLinear = rows.Model.Parts is [FormulaTerms or DenseLayers { IsLinear: true }];
            OwnFit fit = new OwnContest(rows, split, growsTrees: !isLinear, HeapBytes).Fit(cancellation);
            var file = new SiteModelFile(own.Site, global, fit.File, new BlendChoice(rows, split, fit).Choose());
            var review =
                new JoiningReview(rows, split, fit, file.Blend) { IsConstrained = Sets("increasing") || Sets("decreasing") };
            AnalysisResult result = review.Assess();
            string[] warnings = [.. result.Warnings!, .. ListWarnings()];
            var made = new SiteModel(global, result with { Warnings = warnings is [] ? null : warnings })
            {
                Combined = file.ToBytes(rows.Model.Card), Own = (file with { Blend = Blend.Alone }).ToBytes(rows.Model.Card),
            };
            return (made, review.Load(result.Assessment!.Recommended));
        }
        catch (AnalysisException error)
        {
            return KeepGlobal(error.Message);
        }
    }

    private IEnumerable<string> ListWarnings()
    {
        if (IsPretrained || Sets("from"))
        {
            yield return TestComparison.HeadStart;
        }

        if (WeighsClasses || Sets("class-weights"))
        {
            yield return "The own and the combined model have no class weights. To find more of a rare class with them, use "
                + "`fedactors predict --cut-off`.";
        }
    }

    private bool Sets(string name) => Study?.Analyses.Any(each => each.Settings.GetValueOrDefault(name) is [_, ..]) == true;
}
