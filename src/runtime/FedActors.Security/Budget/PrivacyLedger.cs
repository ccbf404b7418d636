namespace FedActors.Security.Budget;

/// <summary>
/// Tracks how much of a population's privacy budget all runs have spent, and what this run's next round would cost. Computing
/// epsilon can take milliseconds, so do not call it on an actor's thread.
/// </summary>
internal sealed class PrivacyLedger
{
    private readonly ClientPrivacy _options;
    private readonly int _cohort;
    private readonly string _runId;
    private readonly IPrivacyAccountant _accountant;
    private readonly Dictionary<(double Multiplier, double Rate), long> _spent = [];

    /// <summary>Builds the ledger from its stored entries.</summary>
    /// <exception cref="MalformedInputException">The entries have a gap or belong to another population.</exception>
    public PrivacyLedger(ClientPrivacy options, int cohort, string runId, IReadOnlyList<PrivacyDraw> draws)
    {
        (_options, _cohort, _runId) = (options, cohort, runId);
        _accountant = options.CreateAccountant();
        foreach (PrivacyDraw draw in draws)
        {
            if (draw.Population != options.Population || draw.Version != Budget.Version + 1)
            {
                throw new MalformedInputException(
                    $"privacy ledger of population \"{options.Population}\"",
                    $"found entry {draw.Version} of \"{draw.Population}\" instead of entry {Budget.Version + 1}, so the spent "
                    + "budget is unknown. Restore the store from a backup.");
            }

            Count(draw);
        }

        Budget = Budget with { Epsilon = EpsilonOf(_spent), EpsilonNext = EpsilonOf(WithNext()) };
    }

    public PrivacyStanding Budget { get; private set; } = new(0, 0, 0);

    /// <summary>Creates the ledger entry for noise that is about to be drawn.</summary>
    public PrivacyDraw Next(RoundNumber round, int attempt, Epoch epoch) => new(
        _options.Population, Budget.Version + 1, _runId, round, attempt, epoch, _options.NoiseMultiplier,
        _options.AccountedRate(_cohort));

    public void Add(PrivacyDraw draw)
    {
        Invariant.Require(draw.Version == Budget.Version + 1);
        bool isForeseen = draw.NoiseMultiplier == _options.NoiseMultiplier
            && draw.SamplingRate == _options.AccountedRate(_cohort);
        Count(draw);

        // If this entry matches the forecast made when the previous entry was added, reuse the forecast epsilon.
        Budget = Budget with { Epsilon = isForeseen ? Budget.EpsilonNext : EpsilonOf(_spent) };
        Budget = Budget with { EpsilonNext = EpsilonOf(WithNext()) };
    }

    private void Count(PrivacyDraw draw)
    {
        (double, double) kind = (draw.NoiseMultiplier, draw.SamplingRate);
        _spent[kind] = _spent.GetValueOrDefault(kind) + 1;
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.LedgerForgetsOtherRuns && draw.RunId != _runId) _spent.Remove(kind);
#endif
        Budget = Budget with { Version = draw.Version };
    }

    private Dictionary<(double Multiplier, double Rate), long> WithNext()
    {
        var next = new Dictionary<(double Multiplier, double Rate), long>(_spent);
        (double, double) kind = (_options.NoiseMultiplier, _options.AccountedRate(_cohort));
        next[kind] = next.GetValueOrDefault(kind) + 1;
        return next;
    }

    /// <summary>Computes epsilon. The releases are sorted so that the result is bit-identical for any order of entries.</summary>
    private double EpsilonOf(Dictionary<(double Multiplier, double Rate), long> spent)
    {
        PrivacyEvent[] releases = [.. spent.OrderBy(kind => kind.Key)
            .Select(kind => new PrivacyEvent.SampledGaussian(kind.Key.Multiplier, kind.Key.Rate, kind.Value))];
        return releases.Length == 0 ? 0 : _accountant.Epsilon(releases, _options.Delta);
    }
}
