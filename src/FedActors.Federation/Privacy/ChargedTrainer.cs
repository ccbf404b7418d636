namespace FedActors.Federation.Privacy;

/// <summary>
/// Trains only what the site's account of its examples allows: each private task is written down before it begins, with all the steps that it asks for, and
/// one that would exceed the budget is refused. A site with a budget trains nothing without example privacy.
/// </summary>
/// <param name="budget">What the site allows; null only keeps the account.</param>
internal sealed class ChargedTrainer(ITrainer inner, ExampleLedger ledger, ExampleBudget? budget, Action<string> report) : ITrainer
{
    private readonly RdpAccountant _accountant = new();

    /// <summary>Whether the trainer heeds example privacy; the account would be false for one that does not.</summary>
    public bool AddsNoise { get; init; } = true;

    public long Examples => inner.Examples;

    public double LearningRateMax(LocalTraining local) => inner.LearningRateMax(local);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        if (task.Local.ExamplePrivacy is not { } privacy)
        {
            return budget is null
                ? inner.Train(task, model, update, cancellation)
                : Refused(task, "this site trains only with example privacy (node.example-privacy); set training.example-privacy for the run");
        }

        if (!AddsNoise)
        {
            return Refused(task, "the run asks for training.example-privacy, and this program's own trainer is no IPrivateTrainer, which clips each example and adds the noise");
        }

        if (!(privacy.NoiseMultiplier > 0) || Examples < 1)
        {
            return Refused(task, $"it asks for a noise multiplier of {privacy.NoiseMultiplier} on {Examples} examples, which protects nobody");
        }

        int steps = task.Local.GradientOnly ? 1 : task.Local.StepsOn(Examples);
        if (ledger.Charge(ExampleUse.Of(task.Local, Examples), _accountant, budget) is { } refusal)
        {
            report($"{task.Client} trains nothing in round {task.Round}: {refusal}; {Standing(privacy)}");
            return Refused(task, refusal);
        }

        report($"{steps} private steps of round {task.Round} are written down: {Standing(privacy)}");
        return inner.Train(task, model, update, cancellation);
    }

    private static TrainingOutcome.Failed Refused(TrainingTask task, string why) =>
        new($"Training of {task.Client} in round {task.Round} is refused: {why}.");

    private string Standing(ExamplePrivacy privacy)
    {
        double delta = budget?.Delta ?? privacy.Delta, epsilon = _accountant.Epsilon(ledger.Spent, delta);
        string most = budget is null ? "" : FormattableString.Invariant($" of {budget.EpsilonMax}");
        return FormattableString.Invariant($"epsilon {epsilon:0.###}{most} at delta {delta} spent so far");
    }
}

/// <summary>What a site allows to be learnt about each of its examples, over all tasks that it ever takes.</summary>
/// <param name="Delta">At which epsilon is computed, in (0, 1); the site's own and not the task's.</param>
internal sealed record ExampleBudget(double EpsilonMax, double Delta);

/// <summary>What a task with example privacy reveals of each example, for the account.</summary>
internal static class ExampleUse
{
    /// <summary>All steps that a task may take; those that time does not allow count too, since an account must not depend on what happens after it is written.</summary>
    /// <param name="examples">Of the site, 1 or more.</param>
    public static IReadOnlyList<PrivacyEvent> Of(LocalTraining local, long examples)
    {
        ExamplePrivacy privacy = local.ExamplePrivacy ?? throw new ArgumentException("The task has no example privacy to account for.", nameof(local));
        int steps = local.GradientOnly ? 1 : local.StepsOn(examples);
        return privacy.Mechanism == ExampleMechanism.Ftrl
            ? Trees(privacy, steps, local.StepsPerPass(examples))
            : [new PrivacyEvent.SampledGaussian(privacy.NoiseMultiplier, local.SamplingRateOn(examples), steps)];
    }

    /// <summary>The same of so many equal tasks.</summary>
    /// <param name="tasks">1 or more.</param>
    public static IReadOnlyList<PrivacyEvent> Of(LocalTraining local, long examples, int tasks) =>
    [
        .. Of(local, examples).Select(use => use switch
        {
            PrivacyEvent.SampledGaussian s => new PrivacyEvent.SampledGaussian(s.NoiseMultiplier, s.SamplingRate, s.Count * tasks),
            PrivacyEvent.Tree t => new PrivacyEvent.Tree(t.NoiseMultiplier, t.Steps, checked(((t.Restarts + 1) * tasks) - 1), t.Participations, t.Separation),
            _ => use,
        }),
    ];

    /// <summary>Batches come round in the same order: between two steps with the same example lie all others of a pass.</summary>
    private static List<PrivacyEvent> Trees(ExamplePrivacy privacy, int steps, int stepsPerPass)
    {
        long most = privacy.RestartEpochs == 0 ? steps : Math.Min(steps, (long)privacy.RestartEpochs * stepsPerPass);
        var trees = new List<PrivacyEvent> { Tree(most, (int)(steps / most)) };
        if (steps % most is var rest and not 0)
        {
            trees.Add(Tree(rest, 1));
        }

        return trees;

        PrivacyEvent Tree(long leaves, int count) => new PrivacyEvent.Tree(
            privacy.NoiseMultiplier, leaves, count - 1, (int)((leaves + stepsPerPass - 1) / stepsPerPass), stepsPerPass - 1);
    }
}
