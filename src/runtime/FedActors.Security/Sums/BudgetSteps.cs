namespace FedActors.Security.Sums;

/// <summary>
/// Charges one attempt to the privacy ledger. The entry is durable before noise is drawn or a noisy sum is unmasked.
/// </summary>
internal sealed class BudgetSteps(RoundMachine round, ClientPrivacy options)
{
    private RoundInput.Charged? _charged;

    public bool IsCharged => _charged is not null;

    public PrivacyTerms Terms => new(
        PrivacyUnit.Client, Privacy.Mechanism, Privacy.ClipNorm, options.NoiseMultiplier, options.EpsilonMax, options.Delta,
        options.PopulationSize);

    private RoundPrivacy Privacy => round.Plan.Privacy!;

    public void Charge()
    {
        round.Phase = RoundPhase.Charging;
        round.Emit(new RoundEffect.Charge(round.Plan, round.Setting.Epoch));
    }

    /// <summary>Handles the ledger's response. Returns true if the sum may now be released.</summary>
    public bool OnCharged(RoundInput.Charged charged)
    {
        if (round.Phase != RoundPhase.Charging)
        {
            return false;
        }

        if (charged.Outcome != CommitOutcome.Committed)
        {
            round.OnNotStored(charged.Outcome);
            return false;
        }

        double epsilon = charged.Standing.Epsilon;
        if (epsilon > options.EpsilonMax)
        {
            round.Fail($"the attempts to complete this round have spent the privacy budget: epsilon {epsilon:0.####} of "
                + $"{options.EpsilonMax:0.####}");
            return false;
        }

        _charged = charged;
        return true;
    }

    public PrivacyCharge? ChargeOf(CloseResult result) => _charged is not { Draw: var draw } ? null : new PrivacyCharge(
        Privacy.Mechanism, draw.Population, draw.Version, _charged.Standing.Epsilon, options.Delta, options.Accountant,
        draw.NoiseMultiplier, draw.SamplingRate, Privacy.ClipNorm, result.NextClipNorm ?? Privacy.ClipNorm);
}
