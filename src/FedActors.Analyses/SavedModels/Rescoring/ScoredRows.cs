using FedActors.Analyses.Fitters.Contests;
using FedActors.Analyses.SavedModels.AutoModels;

namespace FedActors.Analyses.SavedModels.Rescoring;

/// <summary>A site's rows under one saved model. Row numbers are those of the site's data, in ascending order.</summary>
/// <param name="Usable">The rows that the model can predict. A forecast needs enough history.</param>
/// <param name="Test">The test rows among them.</param>
/// <param name="Predict">Predicts some of the usable rows.</param>
internal sealed record ScoredRows(int[] Usable, int[] Test, Func<int[], Predicted> Predict)
{
    /// <summary>The test rows on which the model's own run would score it, including those that another model has seen.</summary>
    public int[] Drawn { get; private init; } = [];

    /// <summary>Leaves out the rows that the site withholds.</summary>
    /// <param name="study">A study of the model's own columns.</param>
    public static ScoredRows Read(
        IAnalysisMethod fitter, AnalysisSettings settings, Study study, JsonElement model, ISiteData data)
    {
        ScoredRows all = fitter is IPredictiveMethod method
            ? new([.. Enumerable.Range(0, data.Rows)], FindTestRows(settings, data),
                rows => method.Predict(settings, study, model, data.Subset(rows)))
            : ReadForWinner(AutoModel.Read(model), settings, study, data);
        bool IsOffered(int row) => data.Sides?[row] != Side.Withheld;

        // Among the latest rows, a node marks those that no scored model has seen as its test rows.
        bool MayTest(int row) => data.Times is null ? IsOffered(row) : data.Sides?[row] is null or Side.Test;
        return all with
        {
            Usable = Array.FindAll(all.Usable, IsOffered), Test = Array.FindAll(all.Test, MayTest),
            Drawn = Array.FindAll(all.Test, IsOffered),
        };
    }

    /// <summary>A forecast reads all rows as history, and is tested on the latest ones that have enough of it.</summary>
    private static ScoredRows ReadForWinner(AutoModel winner, AnalysisSettings settings, Study study, ISiteData data)
    {
        AutoOptions options = AutoOptions.Read(settings) with
        {
            Horizon = winner.Plan.Series is { Horizon: > 0 and var steps } ? $"{steps}" : null,
        };
        ContestRows rows = new ContestProblem(options, study).ReadRows(winner.Plan, data);
        int[] sources = rows.Sources;
        return new(
            sources, Array.ConvertAll(rows.Divide(ContestRows.NoFold).HeldOut, row => sources[row]),
            chosen => rows.Predict(winner.Model, Array.ConvertAll(chosen, row => Array.BinarySearch(sources, row))));
    }

    private static int[] FindTestRows(AnalysisSettings settings, ISiteData data)
    {
        if (data.Times is not { } times)
        {
            return HoldOut.Divide(data.Sides!).Test;
        }

        var split = new TimeSplit(times, data.People);
        return [.. split.Divide(Enumerable.Range(0, data.Rows), settings.Number("test-share")).Latest.Order()];
    }
}
