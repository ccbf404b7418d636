namespace FedActors.Reports.Tabular.Studies;

/// <summary>Describes a model that was trained in rounds as a <see cref="TableFit"/>.</summary>
/// <param name="measureReliance">Measures the columns on which the model relies. It is called at most once.</param>
internal sealed class NetworkFit(ModelFacts model, Func<ColumnReliance?> measureReliance)
{
    // Made-up rows cannot estimate a smaller share of a class.
    private const double RareShareMin = 0.05;

    private readonly Lazy<ColumnReliance?> _reliance = new(measureReliance);

    /// <summary>Measures the reliance by running the user's code, so it is called only if a leak is suspected.</summary>
    public Func<ColumnReliance?> ProbeTrainer { get; init; } = () => null;

    /// <summary>Returns the model's facts with its fit and the importance of its columns.</summary>
    public ModelFacts Complete() => model with
    {
        Evidence = model.Evidence with { Fit = Describe() }, ListImportance = () => _reliance.Value?.ListShares(),
    };

    /// <summary>Uses the model's metrics and, unless they have an AUC or R2 of enough rows, also the last round's.</summary>
    private TableFit? Describe()
    {
        if (model.Card.Schema is not { Columns.Count: > 0 } schema)
        {
            return null;
        }

        List<Measurement> measurements = model.Measured is null ? [] : [model.Measured];
        bool isConclusive = model.Measured?.Metrics is { Examples: >= FitScore.RowsMin } and not { Auc: null, R2: null };
        if (!isConclusive && model.Evidence.Last is { } last)
        {
            measurements.Add(ReadRound(last, schema.Label));
        }

        var reliance = new Lazy<ColumnReliance?>(() => _reliance.Value ?? ProbeTrainer());
        return new TableFit(schema.Label.Name)
        {
            Scores = [.. measurements.SelectMany(ListScores)],
            RankColumns = () => reliance.Value?.ListShares() ?? [],
        };
    }

    private static IEnumerable<FitScore> CompareWithConstant(ModelMetrics metrics, double rareShare)
    {
        if (metrics.Accuracy is { } accuracy)
        {
            yield return new FitScore(FitMeasure.Accuracy, accuracy) { Constant = 1 - rareShare };
        }

        if (metrics.Loss is { } loss)
        {
            double entropy = -(rareShare * Math.Log(rareShare)) - ((1 - rareShare) * Math.Log(1 - rareShare));
            yield return new FitScore(FitMeasure.Loss, loss) { Constant = entropy };
        }
    }

    private Measurement ReadRound(RoundRecord record, SchemaLabel label)
    {
        RoundMetrics round = record.Metrics;

        // Sites measure the model that a round starts from.
        int modelRound = round.MeasuredOn == "train" ? record.Round.Value - 1 : record.Round.Value;
        if (label.IsClass)
        {
            var ofClasses = new ModelMetrics { Examples = 0, Accuracy = round.Accuracy, Loss = round.Loss };
            return new(ofClasses, round.MeasuredOn, modelRound);
        }

        // The schema lacks the deviation of a label that is not scaled. A nearly perfect model's predictions vary as much.
        double? variance = label.Deviation != 1 ? label.Deviation * label.Deviation : _reliance.Value?.Variance;
        var metrics = new ModelMetrics { Examples = 0, R2 = 1 - (round.Loss / variance), IsApproximate = true };
        return new(metrics, round.MeasuredOn, modelRound);
    }

    private IEnumerable<FitScore> ListScores(Measurement measured)
    {
        ModelMetrics metrics = measured.Metrics;
        IEnumerable<FitScore> scores = metrics switch
        {
            { Auc: { } auc } => [new FitScore(FitMeasure.Auc, auc) { IsApproximate = metrics.IsApproximate }],
            { R2: { } r2 } => [new FitScore(FitMeasure.R2, r2) { IsApproximate = metrics.IsApproximate }],
            _ => ListScoresOfClasses(metrics),
        };
        long? rows = metrics.Examples > 0 ? metrics.Examples : null;
        return scores.Select(score => score with { Rows = rows, IsHeldOut = measured.On == "test", Round = measured.Round });
    }

    /// <summary>The class shares are estimated from the model's predictions, which is slow and seldom needed.</summary>
    private IEnumerable<FitScore> ListScoresOfClasses(ModelMetrics metrics)
    {
        bool mayBeHigh = CompareWithConstant(metrics, rareShare: 0.5).Any(score => score.IsNearlyPerfect);
        return mayBeHigh && _reliance.Value is { OtherAnswers: >= RareShareMin } reliance
            ? CompareWithConstant(metrics, Math.Min(reliance.OtherAnswers, 0.5))
            : [];
    }
}
