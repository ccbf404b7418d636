namespace FedActors.Storage.Audit;

/// <summary>
/// Verifies that every round with differential privacy was charged to the privacy ledger. Each round must have its own ledger
/// entry with the run's configured noise, and the round's epsilon must match the cost of all entries up to and including that
/// entry.
/// </summary>
/// <param name="notes">Collects the findings.</param>
/// <param name="optionsOf">
/// Returns a run's settings in an epoch, or null if they are unknown. Pass null if settings cannot be read at all.
/// </param>
internal sealed class LedgerAudit(FederationStore store, AuditNotes notes, Func<string, Epoch, RunOptions?>? optionsOf)
{
    // The audit adds the same terms in the same order as the run did, but logarithms computed on another machine can differ in
    // the last digits.
    private const double Tolerance = 1e-9;

    private readonly Dictionary<string, IReadOnlyList<PrivacyDraw>> _ledgers = [];
    private readonly HashSet<(string Population, long Version)> _named = [];
    private readonly HashSet<string> _private = [];

    // Reused across rounds, because the accountants cache intermediate results.
    private readonly RdpAccountant _rdp = new();
    private readonly PldAccountant _pld = new();

    public long Charges { get; private set; }

    public void Check(RoundRecord record)
    {
        RunOptions? options = optionsOf?.Invoke(record.RunId, record.Epoch);
        if (record.Privacy is not { } charge)
        {
            notes.Require(
                options?.Privacy is null && !_private.Contains(record.RunId), record.RunId, record.Round,
                "the record has no privacy cost, although the run's settings or earlier rounds require one: the model was "
                + "released without being charged to the privacy budget.");
            return;
        }

        _private.Add(record.RunId);
        IReadOnlyList<PrivacyDraw> draws = Ledger(charge.Population);
        if (charge.LedgerVersion < 1 || charge.LedgerVersion > draws.Count || draws[(int)charge.LedgerVersion - 1] is not { } draw
            || draw.RunId != record.RunId || draw.Round != record.Round || draw.Attempt != record.Attempt)
        {
            notes.Damage(record.RunId, record.Round, $"the record references entry {charge.LedgerVersion} of the privacy ledger "
                + $"of {charge.Population}, but that entry is missing or does not belong to this round; the ledger has "
                + $"{draws.Count} entries.");
            return;
        }

        notes.Require(_named.Add((charge.Population, charge.LedgerVersion)), record.RunId, record.Round,
            $"entry {charge.LedgerVersion} of the privacy ledger of {charge.Population} is used by two rounds.");
        notes.Require(
            draw.NoiseMultiplier == charge.NoiseMultiplier && draw.SamplingRate == charge.SamplingRate, record.RunId, record.Round,
            $"the record has noise multiplier {charge.NoiseMultiplier:R} and sampling rate {charge.SamplingRate:R}; the ledger "
            + $"has {draw.NoiseMultiplier:R} and {draw.SamplingRate:R}.");
        double epsilon = EpsilonOf(draws.Take((int)charge.LedgerVersion), charge);
        Charges++;
        notes.Require(
            Math.Abs(epsilon - charge.Epsilon) <= Tolerance * Math.Max(1, epsilon), record.RunId, record.Round,
            $"the record has epsilon {charge.Epsilon:R}, but the first {charge.LedgerVersion} ledger entries give epsilon "
            + $"{epsilon:R}.");
        if (options is not null)
        {
            CheckPromise(record, charge, options);
        }
    }

    /// <summary>
    /// Compares a round's privacy charge with the run's privacy settings. The noise and the sampling rate are checked on the
    /// ledger entries instead, because some entries belong to no committed round.
    /// </summary>
    private void CheckPromise(RoundRecord record, PrivacyCharge charge, RunOptions options)
    {
        if (options.Privacy is not { } promised)
        {
            notes.Damage(record.RunId, record.Round, "the record has a privacy charge, but the run's settings specify no "
                + "noise.");
            return;
        }

        (PrivacyMechanism, string, double, AccountantKind) found = (charge.Mechanism, charge.Population, charge.Delta, charge.Accountant);
        (PrivacyMechanism, string, double, AccountantKind) wanted = (promised.Mechanism, promised.Population, promised.Delta, promised.Accountant);
        static string Show((PrivacyMechanism Mechanism, string Population, double Delta, AccountantKind Accountant) terms) =>
            $"({terms.Mechanism}, {terms.Population}, {terms.Delta}, {terms.Accountant})";
        notes.Require(found == wanted, record.RunId, record.Round, $"the round's privacy mechanism, population, delta and "
            + $"accountant are {Show(found)}; the run's settings specify {Show(wanted)}.");
        notes.Require(
            charge.Epsilon <= promised.EpsilonMax, record.RunId, record.Round, "the round raised epsilon to "
                + $"{charge.Epsilon:R}, but the run's settings allow at most {promised.EpsilonMax:R}.");
        if (promised.Mechanism == PrivacyMechanism.Distributed && options.Encryption is { } encryption)
        {
            int survivors =
                MaskPlanning.SurvivorsOf(encryption, record.Cohort.Count, Math.Min(options.UploadsMin, record.Cohort.Count));
            notes.Require(
                record.Accepted.Count >= survivors, record.RunId, record.Round,
                $"only {record.Accepted.Count} sites added their shares of the noise, but the recorded privacy cost assumes "
                + $"noise from {survivors} or more sites.");
        }
    }

    private IReadOnlyList<PrivacyDraw> Ledger(string population)
    {
        if (!_ledgers.TryGetValue(population, out IReadOnlyList<PrivacyDraw>? draws))
        {
            // Any holder name will do, because reading the ledger does not require the lease.
            _ledgers[population] = draws = store.OpenLedger(new SeedIncarnation("audit", Guid.Empty)).Read(population);
            for (int i = 0; i < draws.Count; i++)
            {
                if (draws[i].Version != i + 1)
                {
                    notes.Damage(null, null, $"the privacy ledger of {population} has entry {draws[i].Version} instead of entry "
                        + $"{i + 1}: entries are missing.");
                    break;
                }
            }

            CheckEntries(population, draws);
        }

        return draws;
    }

    /// <summary>
    /// Compares every ledger entry with the settings of the run that wrote it. Entries of failed attempts are included, because
    /// they count towards all later privacy charges.
    /// </summary>
    private void CheckEntries(string population, IReadOnlyList<PrivacyDraw> draws)
    {
        if (optionsOf is null)
        {
            return;
        }

        foreach (IGrouping<string, PrivacyDraw> run in draws.GroupBy(draw => draw.RunId))
        {
            int unknown = 0;
            foreach (PrivacyDraw draw in run)
            {
                if (optionsOf(run.Key, draw.Epoch) is not { } options)
                {
                    unknown++;
                    continue;
                }

                (double Multiplier, double Rate) wanted = options.Privacy is { } privacy ? (privacy.NoiseMultiplier, privacy.AccountedRate(options.CohortSize)) : default;
                notes.Require(
                    (draw.NoiseMultiplier, draw.SamplingRate) == wanted, run.Key, draw.Round,
                    $"entry {draw.Version} of the privacy ledger of {population} has noise multiplier {draw.NoiseMultiplier:R} "
                    + $"and sampling rate {draw.SamplingRate:R}; the run's settings require {wanted.Multiplier:R} and "
                    + $"{wanted.Rate:R}.");
            }

            if (unknown > 0)
            {
                notes.Warning(run.Key, null, $"the run's settings are not known, so its {unknown} entries in the privacy ledger "
                    + $"of {population} were not verified.");
            }
        }
    }

    /// <summary>Sums in the same order as <see cref="PrivacyLedger"/> so that the result is bit-identical.</summary>
    private double EpsilonOf(IEnumerable<PrivacyDraw> draws, PrivacyCharge charge)
    {
        IPrivacyAccountant accountant = charge.Accountant == AccountantKind.Rdp ? _rdp : _pld;
        return accountant.Epsilon(
            [.. draws.GroupBy(draw => (draw.NoiseMultiplier, draw.SamplingRate)).OrderBy(kind => kind.Key)
                .Select(kind => new PrivacyEvent.SampledGaussian(kind.Key.NoiseMultiplier, kind.Key.SamplingRate, kind.LongCount()))],
            charge.Delta);
    }
}
