namespace FedActors.Seed.Registration;

/// <summary>
/// The limits that message sizes impose on the cohort size under secure aggregation. The limits do not apply to a
/// single-process run.
/// </summary>
internal static class MaskedCohort
{
    /// <summary>
    /// Returns the largest cohort size that secure aggregation supports, found by repeatedly halving the protocol's maximum.
    /// The result is at least the run's cohort size.
    /// </summary>
    public static int Widest(RunOptions run, SecAggOptions encryption)
    {
        for (int cohort = WireLimits.MaskedCohortMax; cohort > run.CohortSize; cohort /= 2)
        {
            if (run.Sum.ValidateCohort(cohort, run.ClipNorm) is null
                && encryption.GraphOf(cohort).Degree <= WireLimits.NeighboursMax)
            {
                return cohort;
            }
        }

        return run.CohortSize;
    }

    /// <exception cref="MalformedInputException">
    /// The cohort's keys, or one site's secret shares, do not fit in a message.
    /// </exception>
    public static void Require(RunOptions run)
    {
        if (run.Encryption is not { } encryption)
        {
            return;
        }

        if (run.SlotsMax > WireLimits.MaskedCohortMax)
        {
            throw new MalformedInputException("run.cohort",
                $"each round selects {run.SlotsMax} sites, but with aggregation.encryption a cluster allows at most "
                + $"{WireLimits.MaskedCohortMax}, because each site receives every other site's keys. Lower run.cohort or "
                + "run.over-selection.");
        }

        int degree = encryption.GraphOf(run.SlotsMax).Degree;
        if (degree > WireLimits.NeighboursMax)
        {
            string fix = encryption.Kind == SecAggKind.Secagg ? "Set aggregation.encryption = secagg-plus, or lower run.cohort."
                : "Lower aggregation.dropout-rate or aggregation.corruption-rate.";
            throw new MalformedInputException("aggregation.encryption",
                $"in a cohort of {run.SlotsMax} sites, each site sends shares of its secure aggregation keys to {degree} "
                + $"others, but a cluster allows at most {WireLimits.NeighboursMax}, because the shares must fit in one "
                + $"message. {fix}");
        }
    }
}
