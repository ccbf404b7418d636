using System.Numerics.Tensors;

namespace FedActors.Core.Training;

/// <summary>The client half of a round, in the order of the round table: train, transform, name the result.</summary>
internal static class LocalRound
{
    /// <summary>The strategy of tasks that name none: centres train and send what has changed.</summary>
    public static Strategy Plain { get; } = new FedAvg();

    /// <summary>
    /// Runs it. What a centre reads from its disk, its clock or its machine is behind <see cref="LocalCentre"/>: add it there.
    /// </summary>
    /// <param name="model">What was received: the global model, float32[d], and what the strategy shares beside it.</param>
    public static LocalUpdate Run(LocalCentre centre, TrainingTask task, ModelVector model, CancellationToken cancellation)
    {
        if (StrategyOf(centre, task, out string? refusal) is not { } strategy)
        {
            return new LocalUpdate.None(refusal!);
        }

        if (strategy is EvaluationOnly && centre.EvaluationFlaw is { } missing)
        {
            return new LocalUpdate.None(missing);
        }

        // Before training, which may take longer than the round lasts: what is measured is the model that was received.
        IEvaluator? tests = strategy.HasGlobalModel ? centre.Tests : null;
        Evaluation? tested = task.Local.WantsMetrics ? tests?.Evaluate(model.Memory) : null;
        SiteScore? score = task.Local.Measure is { } measure && tests is not null
            && measure.Of(tests, model.Memory, tested) is { } value
            ? new SiteScore(measure, value) : null;
        float[] update = LargeVectors.Allocate<float>(model.Dimension);
        TrainingOutcome outcome = new CentreWork(
            strategy, centre.Trainer, task, model, update, centre.Memory, cancellation).Run(strategy);
        if (outcome is TrainingOutcome.Failed failed)
        {
            return new LocalUpdate.None(failed.Reason);
        }

        var trained = (TrainingOutcome.Trained)outcome;
        if (strategy is EvaluationOnly && trained.Examples == UpdateNote.ExamplesOpen)
        {
            // The script counts its examples only while it trains.
            trained = trained with { Examples = Math.Clamp(tested?.Examples ?? 1, 1, trained.Examples) };
        }

        if (centre.ClipNorm is { } own)
        {
            NormClip.Clip(update, own);
        }

        bool isWithinClip = task.Local.ClipNorm is not { } bound || NormClip.Clip(update, bound);

        if (task.Local.SendsModel)
        {
            TensorPrimitives.Add(update, model.Values, update);
        }

        // Last, and before the digest: what is named here is what every transport brings, in however few bytes.
        CodedUpdate? coded = null;
        if (!task.Local.Compression.IsNone
            && UpdateCompressor.Apply(task, SharedLayout.PartsOf(model.Shape), update, centre.Memory, out coded) is { } failure)
        {
            return new LocalUpdate.None(failure);
        }

        return new LocalUpdate.Ready(update, new UpdateNote(
            Sha256Digest.Of(update),
            trained.Examples,
            trained.Steps,
            trained.TrainLoss,
            trained.GlobalModel?.Loss,
            trained.GlobalModel?.Accuracy,
            task.Local.TellWithinClip ? isWithinClip : null,
            Score: score)
        {
            Metrics = (tested?.Metrics).Tested().Concat(trained.Metrics ?? []).OrNull(),
            HasMetricProblem = tested?.Problem is not null || trained.HasMetricProblem,
        })
        {
            Coded = coded, Travels = task.Local.Compression.PlainValues,
        };
    }

    /// <summary>
    /// The model that this centre would use itself, as the difference from what it received; nothing of it leaves the centre.
    /// </summary>
    /// <param name="centre">What the centre brings, with what it keeps of its rounds.</param>
    /// <param name="task">How centres train, and the round after the last one.</param>
    /// <param name="model">What was received last.</param>
    /// <param name="change">As long as that, receives the difference; only that of the model counts.</param>
    public static TrainingOutcome Personalise(
        LocalCentre centre, Strategy strategy, TrainingTask task, ModelVector model, float[] change,
        CancellationToken cancellation) =>
        strategy.Personalise(new CentreWork(
            strategy, centre.Trainer, task with { IsPersonalising = true }, model, change, centre.Memory, cancellation));

    /// <summary>Whom the task names, or plain training where it names nobody.</summary>
    private static Strategy? StrategyOf(LocalCentre centre, TrainingTask task, out string? refusal)
    {
        refusal = null;
        if (task.Local.Strategy is not { } terms)
        {
            return Plain;
        }

        try
        {
            Strategy strategy = centre.Strategies.Create(terms);
            refusal = strategy.Flaw(task.Local);
            return refusal is null ? strategy : null;
        }
        catch (ArgumentException error)
        {
            refusal = error.Message;
            return null;
        }
    }
}

/// <summary>Training as the work of a site: everything that the site brings to a <see cref="LocalRound"/>.</summary>
internal sealed record LocalCentre(ITrainer Trainer) : ISiteWork
{
    /// <summary>Its own bound on every update's norm, beside the task's: the tighter of the two counts.</summary>
    public double? ClipNorm { get; init; }

    /// <summary>Measures models on the examples that it keeps for testing; null where it keeps none.</summary>
    public IEvaluator? Tests { get; init; }

    /// <summary>Why it declines an evaluation-only run; null if it can evaluate.</summary>
    public string? EvaluationFlaw { get; init; }

    public ICentreMemory Memory { get => field ??= new VolatileMemory(); init; }

    public StrategyCatalogue Strategies { get; init; } = StrategyCatalogue.BuiltIn;

    public LocalUpdate Run(TrainingTask task, ModelVector model, CancellationToken cancellation) =>
        LocalRound.Run(this, task, model, cancellation);

    public void Settle(RoundNumber round) => Memory.Settle(round);
}
