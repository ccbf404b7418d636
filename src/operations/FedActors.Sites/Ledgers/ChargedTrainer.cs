using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Ledgers;

/// <summary>
/// Enforces the site's example-level privacy budget. Each private task is charged in full before it starts, and a task that
/// would exceed the budget is refused. A site with a budget refuses all training without example-level privacy.
/// </summary>
/// <param name="budget">The site's budget; null to record the spending without a limit.</param>
internal sealed class ChargedTrainer(ITrainer inner, ExampleLedger ledger, ExampleBudget? budget, Action<string> report) : ITrainer
{
    /// <summary>Returns how many of the trainer's examples one person can have. Only private tasks call it.</summary>
    public Func<UnitCounts> CountRows { get; init; } = () => UnitCounts.Examples;

    /// <summary>
    /// Whether the trainer implements example-level privacy. The ledger would be wrong for a trainer that does not.
    /// </summary>
    public bool AddsNoise { get; init; } = true;

    /// <inheritdoc cref="PrivateLedger.ReservedCost"/>
    public Func<PrivacyEvent[]>? Reserved { get; init; }

    public long Examples => inner.Examples;

    public double LearningRateMax(LocalTraining local) => inner.LearningRateMax(local);

    public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
    {
        if (task.Local.ExamplePrivacy is not { } privacy)
        {
            return budget is null
                ? inner.Train(task, model, update, cancellation)
                : Refused(task, "this site requires example-level differential privacy (node.example-privacy); set "
                    + "training.example-privacy for the run");
        }

        if (!AddsNoise)
        {
            return Refused(task, "the run requires training.example-privacy, but this program's trainer is not an "
                + "IPrivateTrainer, so it cannot clip each example's gradient and add noise");
        }

        if (!(privacy.NoiseMultiplier > 0) || Examples < 1)
        {
            return Refused(task, $"the task requests a noise multiplier of {privacy.NoiseMultiplier} on {Examples} examples, "
                + "but example-level privacy requires both numbers to be above 0");
        }

        int steps = task.Local.GradientOnly ? 1 : task.Local.StepsOn(Examples);
        if (ledger.Charge(ExampleUse.Of(task.Local, Examples), CountRows(), budget, Reserved) is { } refusal)
        {
            report($"{task.Client} will not train in round {task.Round}: {refusal}; {Standing(privacy)}");
            return Refused(task, refusal);
        }

        report($"{steps} differentially private training steps were recorded for round {task.Round}: {Standing(privacy)}");
        return inner.Train(task, model, update, cancellation);
    }

    private static TrainingOutcome.Failed Refused(TrainingTask task, string why) =>
        new($"Training of {task.Client} in round {task.Round} is refused: {why}.");

    private string Standing(ExamplePrivacy privacy)
    {
        double delta = budget?.Delta ?? privacy.Delta, epsilon = GroupAccountant.ComputeEpsilon(ledger.ListCosts(), delta);
        string most = budget is null ? "" : FormattableString.Invariant($" of {budget.EpsilonMax}");
        return FormattableString.Invariant($"epsilon {epsilon:0.###}{most} at delta {delta} spent so far");
    }
}
