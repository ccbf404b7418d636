using System.Numerics.Tensors;

namespace FedActors.Federation.Tasks;

/// <summary>
/// The site's side of automatic training, around any trainer whose examples FedActors holds. Manual tasks pass through.
/// </summary>
/// <param name="groups">Each example's person; null if each example is a person.</param>
internal sealed class AutomaticTrainer(
    ModelShape shape, ExampleSet examples, int[]? groups, bool isInTimeOrder, Func<ExampleSet, ITrainer> trainerOn,
    Func<ExampleSet, IEvaluator> evaluatorOn, StatisticsMeter measure) : ITrainer, ISiteStatistics
{
    private const int RetriesMax = 6;

    // A class is rare below this fraction of an equal share.
    private const double RareShare = 0.1;

    // No healthy task moves a weight this far, and no usable model has this loss.
    private const double ChangeMax = 100, LossMax = 1e12;

    private readonly ITrainer _whole = trainerOn(examples);
    private readonly SiteProtection _protection = new(examples, shape);
    private Divided? _divided;
    private bool? _hasRareClass;
    private Measured? _measured;
    private SiteClassSums? _sums;

    /// <summary>Null if the trainer cannot measure the inputs of a layer.</summary>
    public LayerInputMeter? MeasureInputs { get; init; }

    /// <summary>The examples on which the site measures its own statistics of batch normalisation.</summary>
    private ExampleSet Sample => field ??= examples.Subset(RunningStatistics.DrawRows(examples.Count));

    public long Examples => _whole.Examples;

    public double LearningRateMax(LocalTraining local) => _whole.LearningRateMax(local);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        if (task.Local is not { Automatic: { } asked, ExamplePrivacy: null })
        {
            return _whole.Train(task, model, update, cancellation);
        }

        if (asked.Sums is { } sums)
        {
            return SumClasses(task, sums, model.ToArray(), update);
        }

        if (asked.MayReweight && (_hasRareClass ??= HasRareClass()))
        {
            task = task with { Local = task.Local with { Automatic = asked with { MustReweight = true } } };
        }

        Divided? divided = asked.Validates ? DividedFor(task) : null;

        // Validation must not pass more examples at once than training does.
        bool validatesLast = _whole is ProcessTrainer { IsBatchUnknown: true };
        (TrainingTask received, float[] global) = (task, model.ToArray());
        (task, float[] start, double? loss) =
            _protection.Apply(task, global, scored => validatesLast ? null : divided?.LossOf(scored));
        (ITrainer trainer, string? notice) = (divided?.Trainer ?? _whole, divided?.Notice);
        TrainingOutcome outcome = trainer.Train(task, start, update, cancellation);
        if (asked.FreezesStatistics && HasFailedOrDiverged(outcome, update))
        {
            // Statistics that fit badly can make a deep network's activations overflow.
            task = task with { Local = task.Local with { Automatic = task.Local.Automatic! with { FreezesStatistics = false } } };
            outcome = trainer.Train(task, start, update, cancellation);
        }

        for (int retry = 0; retry < RetriesMax && asked.MayLowerRate && HasDiverged(outcome, update); retry++)
        {
            task = task with { Local = task.Local with { LearningRate = task.Local.LearningRate / 10 } };
            notice = "a task diverged, and was repeated at a lower learning rate; check the data for extreme values";
            outcome = trainer.Train(task, start, update, cancellation);
        }

        if (outcome is not TrainingOutcome.Trained trained)
        {
            return outcome;
        }

        loss = validatesLast ? divided?.LossOf(global) : loss;
        bool compares = asked.ComparesStatistics && loss is not null;
        float[]? adapted = compares || asked.RefreshesStatistics ? MeasureStatistics(global) : null;
        double? ownLoss = compares && adapted is not null ? _protection.Apply(received, adapted, divided!.LossOf).Loss : null;

        // The site keeps its weight, whatever share it holds out. A trainer may have skipped an incomplete last batch.
        long skipped = trainer.Examples - trained.Examples;
        bool countsRows = skipped == 0 || (skipped > 0 && skipped < Math.Min(task.Local.BatchSize, trained.Examples));
        long weight = countsRows ? Examples - skipped : trained.Examples;
        if (asked.FreezesStatistics)
        {
            RunningStatistics.Clear(shape, update);
        }

        if (asked.RefreshesStatistics && adapted is not null)
        {
            RunningStatistics.WriteChange(shape, global, adapted, update);
        }

        NamedMetric[] metrics =
            [.. trained.Metrics ?? [], .. Report(AutomaticTask.LossName, loss), .. Report(AutomaticTask.OwnLossName, ownLoss)];
        return trained with { Examples = weight, Metrics = metrics.OrNull(), Notice = notice };
    }

    public OwnStatistics? Adapt(TrainingTask task, float[] model, bool? isNeeded)
    {
        bool keepsAveraged = isNeeded == false && task.Local.Automatic is { Validates: true } && DividedFor(task).Validates;
        if (shape.Statistics.Count == 0 || keepsAveraged || MeasureStatistics(model) is not { } adapted)
        {
            return null;
        }

        if (isNeeded == true)
        {
            return new OwnStatistics(adapted, IsChosenAlone: false);
        }

        // The statistics are few and use no labels, so training rows can compare them.
        IEvaluator rows = evaluatorOn(Sample);
        bool isBetter = (rows.Evaluate(model).MeasuredLoss, rows.Evaluate(adapted).MeasuredLoss) is ({ } averaged, { } own)
            && StatisticsPlanner.IsOwnClearlyBetter(new StatisticsLosses(averaged, own), areClassesUnlike: HasRareClass());
        return isBetter ? new OwnStatistics(adapted, IsChosenAlone: true) : null;
    }

    private TrainingOutcome.Trained SumClasses(TrainingTask task, ClassSumsTask asked, float[] model, Span<float> update)
    {
        Divided divided = DividedFor(task);
        _sums ??= new SiteClassSums(examples, divided.Rows, groups, task.ValidationMin ?? FederationOptions.CellMinDefault);
        double? loss = _protection.Apply(task, model, divided.LossOf).Loss;
        bool compares = task.Local.Automatic!.ComparesStatistics && loss is not null;
        float[]? adapted = compares ? MeasureStatistics(model) : null;
        double? ownLoss = adapted is null ? null : _protection.Apply(task, adapted, divided.LossOf).Loss;
        return new TrainingOutcome.Trained(Examples, Steps: 0, TrainLoss: null, GlobalModel: null)
        {
            HasSums = MeasureInputs is not null && _sums.Write(asked, shape, model, MeasureInputs, update),
            Metrics = Report(AutomaticTask.LossName, loss).Concat(Report(AutomaticTask.OwnLossName, ownLoss)).OrNull(),
        };
    }

    /// <summary>A round tests and validates the same model, so the last statistics are kept.</summary>
    private float[]? MeasureStatistics(float[] model)
    {
        var digest = Sha256Digest.Of(model);
        if (_measured is { } last && last.Model == digest)
        {
            return RunningStatistics.Replace(shape, model, last.Statistics);
        }

        float[]? adapted = measure(Sample, model);
        _measured = adapted is null ? null : new Measured(digest, RunningStatistics.Read(shape, adapted));
        return adapted;
    }

    private NamedMetric[] Report(string name, double? loss)
    {
        if (loss / (examples.TargetDeviation * examples.TargetDeviation) is not { } scaled)
        {
            return [];
        }

        double total = (scaled < LossMax ? scaled : LossMax) * examples.Count;
        return [new(name, MetricKind.Mean, Math.Min(total, 1e18), examples.Count)];
    }

    private static bool HasFailedOrDiverged(TrainingOutcome outcome, ReadOnlySpan<float> update) =>
        outcome is TrainingOutcome.Failed || HasDiverged(outcome, update);

    private static bool HasDiverged(TrainingOutcome outcome, ReadOnlySpan<float> update) =>
        outcome is TrainingOutcome.Failed failed
        ? failed.HasDiverged : Math.Abs(TensorPrimitives.MaxMagnitude(update)) > ChangeMax;

    private bool HasRareClass() => ProcessSites.CountClasses(examples) is { } rows && rows.Min() < RareShare * rows.Average();

    private Divided DividedFor(TrainingTask task)
    {
        if (_divided is null)
        {
            int least = task.ValidationMin ?? FederationOptions.CellMinDefault;
            var split = ValidationSplit.Of(examples, groups, isInTimeOrder, least);
            Part[] parts = PartsOf(split.HeldOut, task.Local, least);
            _divided = parts.Length > 0 ? new(trainerOn(examples.Subset(split.Train)), split.Train, parts, split.Notice)
                : new(_whole, [.. Enumerable.Range(0, examples.Count)], [],
                    split.Notice ?? "no validation rows are held out, because class weights single out a few rows");
        }

        return _divided;
    }

    /// <summary>Groups the rows by their weight in the training loss, so that validation measures the same loss.</summary>
    /// <param name="least">The threshold, which applies to the effective number of rows.</param>
    private Part[] PartsOf(int[] rows, LocalTraining local, int least)
    {
        float[]? weights = local.ClassWeights is { } stated && ManagedTrainer.FlawOf(local, examples) is null
            ? ClassWeighting.Of(stated, examples, local) : null;
        double WeightOf(int row) => weights?[examples.Labels[row]] ?? 1;
        double total = rows.Sum(WeightOf);
        return total == 0 || total * total < least * rows.Sum(row => WeightOf(row) * WeightOf(row)) ? []
            : [.. rows.GroupBy(WeightOf)
                .Select(same => new Part(same.Key * same.Count() / rows.Length, evaluatorOn(examples.Subset([.. same]))))];
    }

    private sealed record Measured(Sha256Digest Model, float[] Statistics);

    private sealed record Part(double Weight, IEvaluator Rows);

    private sealed record Divided(ITrainer Trainer, int[] Rows, Part[] Validation, string? Notice)
    {
        public bool Validates => Validation.Length > 0;

        public double? LossOf(float[] model) => !Validates ? null
            : Validation.Aggregate((double?)0, (sum, part) => sum + (part.Weight * part.Rows.Evaluate(model).MeasuredLoss));
    }
}
