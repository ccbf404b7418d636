namespace FedActors.Security.Sums;

/// <summary>
/// The limits that apply to protected sums: the privacy budget, the smallest cohort that can hide an update, and how often a
/// site helps to unmask the same update.
/// </summary>
internal sealed class SecureSumLimits(ClientPrivacy? privacy) : SumLimits
{
    private readonly HashSet<ClientId> _atRevealLimit = [];

    // The models from which the last committed rounds started.
    private readonly Queue<Sha256Digest> _models = [];
    private RoundRecord? _last;
    private PrivacyStanding? _budget;

    // Caches the last result of the Allows method, which is slow to compute.
    private (RoundOptions? Options, int Cohort, bool IsAllowed) _checked;

    public override string? Exhausted => privacy is null || _budget is null ? null : BudgetSpent(privacy, _budget);

    public override IReadOnlySet<ClientId> Unwilling => _atRevealLimit;

    /// <summary>A run that comes back to one of its own models has converged, at the precision of its sums.</summary>
    public override (RunEndReason Reason, string Detail) ExplainEnd(string failed, string? cause)
    {
        if (_atRevealLimit.Count == 0)
        {
            return base.ExplainEnd(failed, cause);
        }

        if (_last is { } last && _models.Contains(last.NextModel))
        {
            return (RunEndReason.NoImprovement,
                $"the model has converged: round {last.Round} produced exactly the model of an earlier round");
        }

        return (RunEndReason.UnmaskingsSpent, $"{failed}; {_atRevealLimit.Count} site(s) reached the limit of {RevealLimit.Max} "
            + "unmasked sums from the same model and will not unmask another, which could reveal single updates (add other "
            + $"sites, or start a new run with another random seed: --set seed=NUMBER); last failure: {cause}");
    }

    /// <summary>
    /// Returns the reason why the privacy budget does not allow another round, or null if it does. Checking in advance avoids
    /// training a model that could not be released.
    /// </summary>
    public static string? BudgetSpent(ClientPrivacy privacy, PrivacyStanding budget) => budget.EpsilonNext <= privacy.EpsilonMax ? null
        : $"the privacy budget of population \"{privacy.Population}\" is spent: epsilon {budget.Epsilon:0.####} at delta "
            + $"{privacy.Delta:0.##E+0} has been used, and one more round would make it {budget.EpsilonNext:0.####}, above the "
            + $"limit of {privacy.EpsilonMax:0.####}";

    public override bool Allows(RoundSetting setting, int cohort)
    {
        RoundOptions options = setting.Options;
        if (!ReferenceEquals(options, _checked.Options) || cohort != _checked.Cohort)
        {
            _checked = (options, cohort, options.Sum.ValidateCohort(cohort, setting.ClipNorm) is null);
        }

        return _checked.IsAllowed;
    }

    public override void OnStart(RunInput.Start start)
    {
        _budget = start.Privacy;
        if (start.Last is { } last)
        {
            OnCommitted(last);
        }
    }

    /// <remarks>A ledger entry counts as spent even if the round fails.</remarks>
    public override void OnRoundInput(RoundInput input) => _budget = (input as RoundInput.Charged)?.Standing ?? _budget;

    public override void OnDeclined(ClientId client, AggregatorMessage.TaskDeclined declined)
    {
        if (declined.IsSpent)
        {
            _atRevealLimit.Add(client);
        }
    }

    public override void OnCommitted(RoundRecord record)
    {
        _atRevealLimit.Clear();
        _last = record;
        _models.Enqueue(record.Model);
        if (_models.Count > RevealLimit.RememberedMax)
        {
            _models.Dequeue();
        }
    }
}

/// <summary>Limits how often a site helps to unmask sums with the same update.</summary>
internal static class RevealLimit
{
    public const int Max = 2;

    /// <summary>How many of its last unmaskings a site remembers.</summary>
    public const int RememberedMax = 1024;

    public static string ReachedForModel { get; } =
        $"secure aggregation: this centre has revealed shares for {Max} sums that start from this model, and does so no more";

    public static string ReachedFor(RoundNumber round) =>
        $"secure aggregation: this centre has revealed shares for round {round} {Max} times, and does so no more";
}
