using FedActors.Core.Privacy.Accounting;

namespace FedActors.Sites.Admission;

/// <summary>
/// Reviews a run with <c>training.example-privacy</c> against the site's ledger. A site that could pay for no task declines the
/// run instead, before other sites pay for theirs.
/// </summary>
internal static class ExampleReview
{
    /// <exception cref="MalformedInputException">A ledger is damaged.</exception>
    public static RunRefusal? Validate(SiteLedgers ledgers, NodeOptions options, RunDescription? run, RunData data)
    {
        if (run?.Protection.ExamplePrivacy is not { } privacy)
        {
            return null;
        }

        LedgerCheck.RequireComplete(options.State);
        if (options.Rules.ExampleBudget is not { } budget)
        {
            return null;
        }

        ExampleLedger ledger = ledgers.Examples(options);
        string? problem = ledger.ValidateUnit(data.RowCounts);
        if (data.Opened is { } rows && privacy.NoiseMultiplier > 0 && ledgers.Memory(options).Find(run.Run) is null)
        {
            // No task costs less than one step on all offered rows.
            double rate = run.Method.BatchSize > 0 ? Math.Min(1, (double)run.Method.BatchSize / rows.Offered.Lines.Length) : 1;
            var step = new PrivacyEvent.SampledGaussian(privacy.NoiseMultiplier, rate, 1);
            problem ??= ledger.ValidateCharge([step], data.RowCounts, budget, held: []);
        }

        return problem is null ? null : new(DeclineCause.Policy, $"policy: budget: {problem}", problem);
    }
}
