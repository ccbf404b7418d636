namespace FedActors.Security.Sums;

/// <summary>The steps of an attempt in which updates arrive unmasked and the aggregator adds noise to their sum.</summary>
/// <param name="cohort">The run's expected cohort size.</param>
/// <param name="uploadsMin">The run's quorum.</param>
internal sealed class CentralNoiseSteps(RoundMachine round, BudgetSteps budget, int cohort, int uploadsMin) : ISumSteps
{
    /// <summary>
    /// Tasks state the expected cohort size and quorum, because the actual number of selected sites must stay secret.
    /// </summary>
    public RunTerms Promise(RunTerms plain) => plain with { Cohort = cohort, UploadsMin = uploadsMin, Privacy = budget.Terms };

    /// <summary>Each attempt to close the round draws new noise, so charge the privacy budget first.</summary>
    public void Close() => budget.Charge();

    public void Step(RoundInput input)
    {
        if (input is RoundInput.Charged charged && budget.OnCharged(charged))
        {
            int? unclipped = round.Plan.Privacy!.CountNoise is null ? null : round.Slots.WithinClip;
            round.Plan = round.Plan with { UnclippedCount = unclipped };
            round.MakeModel();
        }
    }

    public PrivacyCharge? ChargeOf(CloseResult result) => budget.ChargeOf(result);
}
