using System.Numerics.Tensors;

namespace FedActors.Core.Training;

/// <summary>The client's side of a round: train, clip and compress, then compute the update's digest.</summary>
internal static class LocalRound
{
    /// <summary>The default strategy for tasks that do not name one: sites train and send the difference.</summary>
    public static Strategy Plain { get; } = new FedAvg();

    /// <summary>
    /// Computes a site's update. Anything that depends on the site's disk, clock or hardware belongs in
    /// <see cref="LocalCentre"/>.
    /// </summary>
    /// <param name="model">The received vector: the global model, float32[d], followed by the strategy's shared data.</param>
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

        // Evaluate the received model first, because training may not finish before the round closes.
        IEvaluator? tests = strategy.HasGlobalModel ? centre.Tests : null;
        ReadOnlyMemory<float> used = tests is null ? model.Memory : ChooseTested(centre, task, model);
        Evaluation? tested = task.Local.WantsMetrics ? tests?.Evaluate(used) : null;
        SiteScore? score = task.Local.Measure is { } measure && tests is not null
            && measure.Of(tests, used, tested) is { } value
            ? new SiteScore(measure, value) : null;
        float[] update = LargeVectors.Allocate<float>(model.Dimension);
        TrainingOutcome outcome = new CentreWork(
            strategy, centre.Trainer, task with { ValidationMin = centre.ValidationMin }, model, update, centre.Memory,
            cancellation).Run(strategy);
        if (outcome is TrainingOutcome.Failed failed)
        {
            return new LocalUpdate.None(failed.Reason) { Failure = failed.Failure };
        }

        var trained = (TrainingOutcome.Trained)outcome;
        if (strategy is EvaluationOnly && trained.Examples == UpdateNote.ExamplesOpen)
        {
            // A script reports its example count only during training, which an evaluation-only run skips. Use the number of
            // test examples instead.
            trained = trained with { Examples = Math.Clamp(tested?.Examples ?? 1, 1, trained.Examples) };
        }

        // A trainer that knows no class sums has trained instead.
        bool holdsSums = task.Local.Automatic is { Sums: not null };
        if (holdsSums && !(trained.HasSums && centre.SendsClassSums))
        {
            Array.Clear(update);
        }

        var guard = new UpdateGuard(centre, strategy, task, model, cancellation);
        bool isFaulty = guard.Contain(update, trained);
        Compensate(strategy, task, trained.Steps, model.Shape, update);
        if (centre.ClipNorm is { } own)
        {
            NormClip.Clip(update, own);
        }

        bool isWithinClip = task.Local.ClipNorm is not { } bound || NormClip.Clip(update, bound);

        if (task.Local.SendsModel)
        {
            TensorPrimitives.Add(update, model.Values, update);
        }

        // Compress before computing the digest, so that the digest covers the values that the aggregator decodes.
        CodedUpdate? coded = null;
        if (!task.Local.Compression.IsNone
            && SharedLayout.PartsOf(model.Shape, task.Local.Compression) is var parts
            && UpdateCompressor.Apply(task, parts, update, centre.Memory, out coded) is { } failure)
        {
            return new LocalUpdate.None(failure);
        }

        // The difference from the last round's masked sum of scores would be this site's own.
        bool hidesScores = task.Local.Automatic is { RepeatsModel: true } && !centre.SendsClassSums;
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
            Metrics = hidesScores ? null : (tested?.Metrics).Tested().Concat(guard.Filter(trained.Metrics ?? [])).OrNull(),
            HoldsSums = holdsSums,
            IsAdaptive = trained.IsAdaptive,
            Check = guard.Describe(update, isFaulty),
            Limit = trained.Limit,
            HasMetricProblem = tested?.Problem is not null || trained.HasMetricProblem,
        })
        {
            Coded = coded, Travels = task.Local.Compression.PlainValues,
        };
    }

    /// <summary>
    /// Computes the site's personal model as a difference from the received model. The result never leaves the site.
    /// </summary>
    /// <param name="centre">The site's trainer and saved state.</param>
    /// <param name="task">The training settings. The task's round is the one after the run's last round.</param>
    /// <param name="model">The last received vector.</param>
    /// <param name="change">
    /// Receives the difference. It is as long as the received vector, but only the model's part is meaningful.
    /// </param>
    public static TrainingOutcome Personalise(
        LocalCentre centre, Strategy strategy, TrainingTask task, ModelVector model, float[] change,
        CancellationToken cancellation) =>
        strategy.Personalise(new CentreWork(
            strategy, centre.Trainer, task with { IsPersonalising = true }, model, change, centre.Memory, cancellation));

    /// <summary>Returns the received model as the site would use it.</summary>
    private static ReadOnlyMemory<float> ChooseTested(LocalCentre centre, TrainingTask task, ModelVector model)
    {
        bool isTested = task.Local is { WantsMetrics: true } or { Measure: not null };
        bool needsOwn = isTested && task.Local.Automatic is { PrefersOwnStatistics: true };
        return (needsOwn ? centre.WithOwnStatistics?.Invoke(task, model) : null) ?? model.Memory;
    }

    /// <summary>
    /// Scales up the update of a shortened task, so that fewer steps do not mean less weight. FedNova divides by the steps, but
    /// early steps move a model furthest, so this uses a lower power of their ratio. Clipping comes afterwards.
    /// </summary>
    private static void Compensate(Strategy strategy, TrainingTask task, int steps, ModelShape shape, Span<float> update)
    {
        const double FactorMax = 4, Exponent = 0.75;
        if ((task.IsCutShort || task.Enough.IsCancellationRequested) && steps > 0 && task.StepsExpected > steps
            && task.Local.Automatic?.GradientStep is null
            && strategy is { SharedVectors.Count: 0, SharedNumbers.Count: 0, HasGlobalModel: true })
        {
            var factor = (float)Math.Min(FactorMax, Math.Pow((double)task.StepsExpected / steps, Exponent));
            foreach (TensorShape tensor in shape.Tensors.Where(tensor => !tensor.IsBuffer))
            {
                Span<float> values = update.Slice(tensor.Offset, tensor.Length);
                TensorPrimitives.Multiply(values, factor, values);
            }
        }
    }

    /// <summary>Creates the strategy that the task names, or the default strategy if the task names none.</summary>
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

/// <summary>The trainer, test data and state that a <see cref="LocalRound"/> uses at one site.</summary>
internal sealed record LocalCentre(ITrainer Trainer) : ISiteWork
{
    /// <summary>The site's own bound on update norms. If the task also specifies a bound, the tighter one applies.</summary>
    public double? ClipNorm { get; init; }

    /// <summary>Evaluates models on the site's held-out examples; null if it has none.</summary>
    public IEvaluator? Tests { get; init; }

    /// <summary>Returns a model with the site's own statistics of batch normalisation; null if it has none.</summary>
    public Func<TrainingTask, ModelVector, float[]?>? WithOwnStatistics { get; init; }

    /// <inheritdoc cref="TrainingTask.ValidationMin"/>
    public int? ValidationMin { get; init; }

    /// <summary>Whether the site lets the seed node learn its class sums. Otherwise it sends zeros in their place.</summary>
    public bool SendsClassSums { get; init; } = true;

    /// <summary>The reason why the site declines evaluation-only runs; null if it can evaluate.</summary>
    public string? EvaluationFlaw { get; init; }

    public ICentreMemory Memory { get => field ??= new VolatileMemory(); init; }

    public StrategyCatalogue Strategies { get; init; } = StrategyCatalogue.BuiltIn;

    public LocalUpdate Run(TrainingTask task, ModelVector model, CancellationToken cancellation) =>
        LocalRound.Run(this, task, model, cancellation);

    public void Settle(RoundNumber round) => Memory.Settle(round);
}
