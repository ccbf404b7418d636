using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.StatisticalMethods.Formulas;
using FedActors.Analyses.StatisticalMethods.Glm;

namespace FedActors.Analyses.SavedModels.Fitted;

/// <summary>Loads a GLM or a Cox model as a <see cref="TableModel"/>.</summary>
internal static class FittedModels
{
    // A mean counts as shifted if it has changed by this factor, and moves the linear predictor by this many typical scales.
    private const double ShiftFactor = 1.5, ShiftScales = 3;

    /// <param name="times">The times at which a Cox model predicts survival, within the range of its baseline hazard.</param>
    public static TableModel Load(FittedModel model, params IReadOnlyList<double> times)
    {
        var features = new FormulaFeatures(model);
        return new TableModel(model.Card, features, [new FormulaTerms(model, features)], CreateLink(model, times))
        {
            IsFloat64 = true,
            FurtherScores = model.Cox is null ? [] : ["hazardRatio", .. times.Select(time => $"S({time})")],
            Ranges = new(model.Design.Columns.SelectMany((column, at) => ListRanges(model, column, at))),
            Warnings = [.. ListWarnings(model, times)],
            Notes = [$"the model predicts {model.Meaning}"],
            Metadata = FittedModelFile.NotesOf(model),
        };
    }

    private static OutputLink CreateLink(FittedModel model, IReadOnlyList<double> times)
    {
        static OutputLink Create(MarginKind kind, Func<double, double[]> score) =>
            new(kind, 1, margins => [.. margins.SelectMany(score)]);
        return model.Family switch
        {
            null => Create(MarginKind.Value, margin =>
                [margin, Math.Exp(margin), .. times.Select(time => model.Cox!.Survival(margin, time)!.Value)]),
            { } family when family == Family.Binomial =>
                Create(MarginKind.Logits, margin => [family.Mean(-margin), family.Mean(margin)]),
            { } family when family == Family.Poisson => Create(MarginKind.Logarithm, margin => [family.Mean(margin)]),
            _ => OutputLink.Identity,
        };
    }

    private static IEnumerable<string> ListWarnings(FittedModel model, IReadOnlyList<double> times)
    {
        if (model.Result.Terms!.Any(term => term.Note == "separation"))
        {
            yield return "the model was fitted to data with separation, so its most extreme predictions are overconfident";
        }

        foreach (double asked in times)
        {
            double known = model.Cox!.Baseline!.LastOrDefault(step => step.Time <= asked)?.Time ?? 0;
            if (known < asked)
            {
                yield return $"the model's baseline has no step at {asked}, so S({asked}) is the survival at {known}, which is "
                    + "an upper bound";
            }
        }
    }

    /// <summary>The file has a plain term's mean but not its spread, so the term's effect says how far is too far.</summary>
    private static IEnumerable<TrainedRange> ListRanges(FittedModel model, DesignColumn column, int at)
    {
        if (column.Factors is not [{ Level: null, Part: 0 } only])
        {
            return [];
        }

        Variable variable = model.Frame.Variables[only.Variable];
        (string name, double mean) = (variable.Inputs[0].Name, model.Design.Coding.Centres[at]);
        double reach = ShiftScales * model.Scale / Math.Abs(model.Coefficients[at]);
        double[] ends = [mean - reach, mean + reach, mean / ShiftFactor, mean * ShiftFactor];
        return variable switch
        {
            { Core.Kind: NodeKind.Column, Pooled.IsSpline: false, Constants: [var centre, var deviation] } =>
                TrainedRange.ListForMoments(name, centre, deviation),
            { Core.Kind: NodeKind.Column, Constants: [var first, .., var last] } =>
                ListForBulk(name, first > 0 ? first / 2 : first - (last - first), last + (last - first),
                    $"its knots run from {TrainedRange.Format(first)} to {TrainedRange.Format(last)}"),
            _ when mean == 0 => [],
            { Node.Kind: NodeKind.Column } => [new(name, ends.Min(), ends.Max(), TrainedRange.DescribeMean(mean))],
            { Node.Parts: [{ Kind: NodeKind.Column }] } when FindInverse(variable.Node) is { } invert => ListForBulk(
                name, invert(ends.Min()), invert(ends.Max()), $"a typical value {TrainedRange.DescribeMean(invert(mean))}"),
            _ => [],
        };
    }

    private static Func<double, double>? FindInverse(Expression call) => call.Text switch
    {
        "log" => Math.Exp,
        "log2" => double.Exp2,
        "log10" => double.Exp10,
        "log1p" => double.ExpM1,
        "sqrt" => root => root * Math.Abs(root),
        _ => null,
    };

    /// <summary>Nearly all new values must lie beyond the same end.</summary>
    private static TrainedRange[] ListForBulk(string column, double low, double high, string origin)
    {
        var range = new TrainedRange(column, low, high, origin) { Share = 0.5, Tolerated = 0.1 };
        return [range with { Low = double.NegativeInfinity }, range with { High = double.PositiveInfinity }];
    }
}
