namespace FedActors.Learning.Processes;

/// <summary>Trains on one site's examples in a trainer process.</summary>
internal sealed class ProcessTrainer(TrainerProcesses processes, int centre, ExampleSet? examples, TrainingSecrets secrets) : ITrainer
{
    public long Examples => processes.ExamplesMax ?? Declared - (HeldOut?.Count ?? 0);

    /// <inheritdoc cref="TrainerMessage.Train.HeldOut"/>
    public IReadOnlyList<int>? HeldOut { get; init; }

    /// <inheritdoc cref="TrainerMessage.Trained.IgnoresHeldOut"/>
    public bool IgnoresHeldOut { get; private set; }

    /// <summary>Whether the user's loop may take smaller batches than the run's, and has not shown them yet.</summary>
    public bool IsBatchUnknown => processes.Ready.MayHaveLoader && !processes.Scoring.HasTrained(centre);

    private long Declared => processes.ExamplesMax ?? examples?.Count ?? processes.CountOwnExamples(centre);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        string what = $"Training of {task.Client} in round {task.Round}";
        if (FlawOf(task) is { } flaw)
        {
            return new TrainingOutcome.Failed($"{what} cannot start: {flaw}.");
        }

        TrainingOutcome outcome = TrainWithinMemory(what, task, model, update, out bool isExhausted, cancellation);

        // A site that has trained before may only be short of memory for now. Its node leaves, and tries again.
        bool neverFits = isExhausted && !processes.Scoring.HasTrained(centre);
        if (outcome is not TrainingOutcome.Failed failed || !neverFits || !CanPassForward(model))
        {
            return outcome;
        }

        // A node's log already has the failure, with both sizes.
        if (processes.Troubled is null)
        {
            processes.WarnOfShortage(centre, " even with the smallest task. The site stays in the run and receives its model. It "
                + "declines to train, and tries again after some rounds.");
        }

        return new TrainingOutcome.Failed(failed.Reason) { Failure = NodeFailure.TrainingMemory };
    }

    /// <summary>Returns the outcome of a task without examples. Its text says nothing that the site's code has written.</summary>
    public static TrainingOutcome.Failed Skip(TrainingTask task) =>
        new($"{task.Client} skips round {task.Round}: {NodeFailure.NoExamples.Describe()}.") { Failure = NodeFailure.NoExamples };

    private bool CanPassForward(ReadOnlySpan<float> model)
    {
        // An emulated device limits only training, so a trial would not show that the weights alone fill it.
        bool isFull = processes.Limits.FindMemory(centre) <= (long)sizeof(float) * model.Length;
        if (isFull || processes.Ready.CountsLater)
        {
            return false;
        }

        var firstRow = new ProcessEvaluator(processes, centre, examples?.Subset([0]), isTraining: true)
        {
            Rows = examples is null && processes.Ready.SelectsRows ? [0] : null,
        };
        return firstRow.CanPassForward(model.ToArray());
    }

    private TrainingOutcome TrainWithinMemory(
        string what, TrainingTask task, ReadOnlySpan<float> model, Span<float> update, out bool isExhausted,
        CancellationToken cancellation)
    {
        isExhausted = false;
        using var search = new MemorySearch(processes, centre, task, CountBatchRows(task.Local));
        while (true)
        {
            bool hasStarted = false;
            try
            {
                using TrainerLease lease = processes.Take(examples, cancellation, centre, trains: true);
                hasStarted = true;
                return TrainIn(lease, search, what, task, model, update, cancellation);
            }
            catch (Exception error) when (error is TrainerException or OperationCanceledException
                && cancellation.IsCancellationRequested)
            {
                search.Interrupt();
                throw new OperationCanceledException(cancellation);
            }
            catch (TrainerException error)
            {
                if (!hasStarted || !search.TryAgainAfter(error))
                {
                    (TrainerException cause, isExhausted) = (search.Shortage ?? error, search.IsExhausted);
                    return new TrainingOutcome.Failed(processes.Tell(what, cause)) { Failure = cause.Classify() };
                }
            }
        }
    }

    private int CountBatchRows(LocalTraining local)
    {
        int rows = (int)Math.Clamp(Examples, 1, int.MaxValue);
        return local.BatchSize == 0 || local.GradientOnly ? rows : Math.Min(local.BatchSize, rows);
    }

    /// <exception cref="TrainerException">The trainer fails.</exception>
    private TrainingOutcome TrainIn(
        TrainerLease lease, MemorySearch search, string what, TrainingTask task, ReadOnlySpan<float> model, Span<float> update,
        CancellationToken cancellation)
    {
        bool tells = task.Local.ExamplePrivacy is null || secrets.ReleasesMetrics;
        var state = new TrainerState(task);
        var integers = new OwnIntegers(processes.Tensors, task, processes.WarnOfLimit);
        Evaluation? received = task.Local.EvaluateFirst && tells
            ? ProcessEvaluator.Measure(lease, centre, isTraining: true, examples, model)
            : null;
        TrainerMessage.Trained trained = lease.Process.Train(
            MessageOf(task, lease.Set) with { Frozen = search.Frozen }, integers.Apply(model), task.Objective?.Anchor,
            task.Objective?.Correction, update,
            taken => processes.Progressed?.Invoke($"{what}: {taken} steps so far"), cancellation, task.Enough, state);
        lease.IsStateless = trained.IsStateless;
        if (tells)
        {
            processes.SavedModel.RequireAfterTask(lease, centre, examples, task.Round.Value, trained, model);
        }

        processes.Succeeded();
        processes.LastTrained = trained;
        processes.Scoring.Observe(centre, trained);
        IgnoresHeldOut |= trained.IgnoresHeldOut;
        cancellation.ThrowIfCancellationRequested();
        if (search.FindIgnoredLimit(trained) is { } stated)
        {
            return RefuseIgnoredLimit(what, stated);
        }

        MemoryLimit? limit = search.Succeed(trained);
        integers.Record(model, update);
        TrainingOutcome outcome = Checked(what, task, trained, received, model, update);
        if (outcome is not TrainingOutcome.Trained sound)
        {
            return outcome;
        }

        // Weight decay, or code that unfreezes them itself, would change the untrained parameters.
        foreach (TensorShape frozen in processes.Shape.Tensors.IntersectBy(search.Frozen ?? [], tensor => tensor.Name))
        {
            update.Slice(frozen.Offset, frozen.Length).Clear();
        }

        state.Save();
        integers.Save();
        return sound with { Limit = limit, IsAdaptive = trained.IsAdaptive };
    }

    private TrainingOutcome.Failed RefuseIgnoredLimit(string what, int stated)
    {
        string flaw = $"trainer.batch-max = {stated} has no effect, because the training loop chooses its own batch size. Give "
            + "its loader the task's batch size, or remove the setting at this site.";
        processes.WarnOfLimit(flaw);
        return new TrainingOutcome.Failed($"{what}: {flaw}") { Failure = NodeFailure.Trainer };
    }

    private TrainingOutcome Checked(string what, TrainingTask task, TrainerMessage.Trained trained, Evaluation? received, ReadOnlySpan<float> model, Span<float> update)
    {
        if (trained.Examples < 1)
        {
            return Skip(task);
        }

        LocalTraining local = task.Local;
        (IReadOnlyList<NamedMetric>? metrics, string? problem) = ScriptMetrics.Admit(trained.Metrics, trained.Problem);
        processes.WarnOnce(problem, toOutput: true);
        return trained.Loss is { } loss && !double.IsFinite(loss) ? Diverged($"the loss is {loss}")
            : processes.Tensors.MakeUpdate(task, trained, model, update) is { } tensor ? Diverged(
                $"{(processes.IsCarried ? "the update" : tensor)} contains non-finite values")
            : trained.Examples > Declared && (processes.Ready.HasState || processes.IsCarried) ? new TrainingOutcome.Failed(
                $"{what} used more examples than the site declared, so its update cannot be weighted correctly in the round's "
                + "sum. Set trainer.examples-max to the largest number of examples that a task can use.")
            : Evaluations.InUnitsOf(examples ?? ProcessEvaluator.Plain, new TrainingOutcome.Trained(trained.Examples, CountSteps(task, trained), trained.Loss, received)
            {
                Metrics = metrics?.Select(metric => metric with { IsOfTraining = true }).OrNull(), HasMetricProblem = problem is not null,
            });

        TrainingOutcome.Failed Diverged(string found) => new($"{what} diverged: {found}. Lower the learning rate (currently "
            + $"{local.LearningRate}) or check that the features and the model are finite.") { HasDiverged = true };
    }

    /// <summary>
    /// Returns null if the trainer process can perform the task; otherwise, the reason why it cannot, without a final full
    /// stop.
    /// </summary>
    private string? FlawOf(TrainingTask task) => task.Local is var local && local.ExamplePrivacy is not null && processes.Ready.ExamplePrivacyFlaw is { } unknown ?
        "the task requires example privacy (training.example-privacy), but per-example gradients are not available for this "
        + $"model: {unknown}. Use client-level privacy (privacy.mechanism) instead, or choose another model"
        : local.ExamplePrivacy is not null && task.Objective is not null ? "the strategy adds a term to the loss, which is not "
            + "supported with example privacy"
        : local.Strategy?.Name == "perfedavg" && processes.ExamplesMax is not null
            ? "the strategy \"perfedavg\" needs the number of examples before training starts, but this script counts its "
                + "examples only during training. Use another strategy"
        : local.ClassWeights is not { } weights ? null
        : examples is not null ? ClassWeighting.FlawOf(weights, examples, local)
        : weights.IsBalanced ? "training.class-weights = balanced needs the class counts, but the script loads its own "
            + "examples. Specify a weight for each class" : null;

    /// <summary>A simulated clock charges for only one of a user's loops, and takes more steps for a refusal to stop.</summary>
    private static int CountSteps(TrainingTask task, TrainerMessage.Trained trained) => task switch
    {
        { Local.GradientOnly: true } => 0,
        { IsCutShort: true } when trained.LateBatches > 0 => Math.Min(trained.Steps, task.Local.StepsMax),
        _ => trained.Steps,
    };

    private byte[] SecretFor(TrainingTask task)
    {
        var secret = new byte[Privacy.SecretBits.KeyBytes];
        secrets.Of(task).Fill(secret);
        return secret;
    }

    private TrainerMessage.Train MessageOf(TrainingTask task, int set)
    {
        LocalTraining local = task.Local;
        bool isLimitChosen = local.StepsMax == local.Automatic?.BatchesMax && !task.IsCutShort;
        return new TrainerMessage.Train
        {
            Set = set,
            Centre = centre,
            Round = task.Round.Value,
            Rounds = processes.Rounds(),
            Site = processes.NameOf(centre),
            Strategy = local.Strategy?.Name,
            Stated = processes.Stated,
            Instruction = local.Instruction,
            Seed = new SeededRandom(task.RunSeed + ((ulong)task.Draw << 32), task.Round.Value, task.Client.Value, RandomPurpose.BatchOrder).NextUInt32(),
            Epochs = local.Epochs,
            BatchSize = local.BatchSize,
            BatchMax = processes.Limits.Find(centre),
            MemoryMax = processes.Limits.FindMemory(centre),
            LearningRate = local.LearningRate,
            Momentum = local.Momentum,
            WeightDecay = local.GradientOnly ? 0 : local.WeightDecay,
            Optimizer = local.Optimizer,
            Beta1 = local.AdamBeta1,
            Beta2 = local.AdamBeta2,
            Epsilon = local.AdamEpsilon,
            StepsMax = isLimitChosen ? 0 : local.StepsMax,
            ContinuesLoops = local.Automatic is not null,
            BatchesMax = local.Automatic?.BatchesMax,
            HeldOut = HeldOut,
            Reweights = local is { GradientOnly: false, Automatic.MustReweight: true },
            FreezesStatistics = local is { GradientOnly: false, Automatic.FreezesStatistics: true },
            IsCutShort = task.IsCutShort,
            GradientOnly = local.GradientOnly,
            ClassWeights = local.ClassWeights is not { } weights ? null : examples is null ? [.. weights.Numbers.Select(weight => (float)weight)] : ClassWeighting.Of(weights, examples, local),
            Proximal = task.Objective?.Proximal ?? 0,
            HasAnchor = task.Objective?.Anchor is not null,
            DistilledClasses = task.Objective?.DistilledClasses,
            HasCorrection = task.Objective?.Correction is not null,
            ExamplePrivacy = local.ExamplePrivacy,
            Secret = local.ExamplePrivacy is null ? null : SecretFor(task),
        };
    }
}
