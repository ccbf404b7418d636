namespace FedActors.Reports.Pages;

/// <summary>Describes a privacy plan in sentences.</summary>
internal static class PrivacyPlanText
{
    /// <summary>Describes a plan for client-level privacy.</summary>
    public static PlanText Of(PrivacyPlan plan) => new(
        $"{plan.Rounds} rounds, {plan.Cohort} of {plan.Population} sites in each (rate "
        + $"{(double)plan.Cohort / plan.Population:0.######}), delta {plan.Delta:0.###e+0}, clip {plan.Clip:0.####}",
        [.. Noise(plan)],
        plan.Accountant,
        plan.Curve,
        [
            new("epsilon", $"{plan.Epsilon:0.000}", $"after {plan.RoundsWithinBudget} rounds, {plan.Accountant}"),
            new("noise multiplier", $"{plan.NoiseMultiplier:0.000}", "relative to the clip bound"),
            .. plan.Shares is { } shares ? (PlanFigure[])[new("noise per site", $"{shares.NoiseMultiplier:0.000}",
                "relative to the clip bound")] : [],
            new("noise on the mean", $"{plan.StddevOfMean:0.###e+0}", "standard deviation per coordinate"),
            Signal(plan.CoordinateSignal, plan.VectorSignal, "whole update"),
        ],
        [.. Signal(plan), Sampling(plan)],
        JsonSerializer.Serialize(plan, ReportJson.Default.PrivacyPlan));

    public static PlanText Of(ExamplePlan plan) => new(
        $"{plan.Rounds} rounds of {plan.Steps} steps each at a site with {plan.Examples} examples, batch size "
        + $"{plan.Batch:0.##}, delta {plan.Delta:0.###e+0}, clip {plan.Clip:0.####}",
        [(plan.WantedEpsilon is { } wanted ? $"noise multiplier {plan.NoiseMultiplier:0.0000} for epsilon {wanted:0.####}" : Costs(plan.NoiseMultiplier, plan.Epsilon, plan.Accountant))
            + $"; the site adds the noise in every step ({plan.Mechanism})"],
        plan.Accountant,
        plan.Curve,
        [
            new("epsilon", $"{plan.Epsilon:0.000}", $"after {plan.Rounds} rounds, {plan.Accountant}"),
            new("noise multiplier", $"{plan.NoiseMultiplier:0.000}", "relative to the clip bound"),
            new("noise on the mean", $"{plan.StddevOfMean:0.###e+0}", "standard deviation per coordinate"),
            Signal(plan.CoordinateSignal, plan.VectorSignal, "whole gradient"),
        ],
        [
            OnCoordinate("mean gradient", plan.StddevOfMean, plan.CoordinateSignal, plan.Dimension is null),
            .. plan.VectorSignal is { } signal ? (string[])[$"noise on the whole gradient of {plan.Dimension} parameters: {Times(1 / signal)} times the clip bound in each step"] : [],
            "These numbers are for a site that takes part in every round. A site may spend more of its privacy budget if it "
            + "has fewer examples, takes one more step per epoch, or takes part in other runs. Each site does its own privacy "
            + "accounting.",
        ],
        JsonSerializer.Serialize(plan, ReportJson.Default.ExamplePlan));

    private static IEnumerable<string> Noise(PrivacyPlan plan)
    {
        yield return plan.WantedEpsilon is { } wanted
            ? $"noise multiplier {plan.NoiseMultiplier:0.0000} for epsilon {wanted:0.####} "
                + $"({(plan.NoiseMultiplierPld is { } pld ? $"pld requires {pld:0.0000}, rdp" : "rdp requires")} "
                + $"{plan.NoiseMultiplierRdp:0.0000})"
            : Costs(plan.NoiseMultiplier, plan.Epsilon, plan.Accountant);
        if (plan.RoundsWithinBudget < plan.Rounds)
        {
            yield return $"the privacy budget is exhausted after {plan.RoundsWithinBudget} of {plan.Rounds} rounds, which ends "
                + "the run; an attempt that fails after its noise was drawn costs as much as a completed round";
        }

        if (plan.Shares is not { } shares)
        {
            yield break;
        }

        yield return $"each site adds {plan.Noise} noise with multiplier {shares.NoiseMultiplier:0.0000} to its own update";
        yield return $"a round's sum is unmasked only with at least {shares.SurvivorsMin} of {plan.Cohort} updates; even if "
            + $"{shares.ColludersMax} of these sites collude, the remaining noise has multiplier "
            + $"{shares.LeastMultiplier:0.0000}. With no dropouts, the noise on the sum has multiplier "
            + $"{shares.WholeMultiplier:0.0000}.";
    }

    private static IEnumerable<string> Signal(PrivacyPlan plan)
    {
        yield return OnCoordinate("mean update", plan.StddevOfMean, plan.CoordinateSignal, plan.Dimension is null);
        if (plan.VectorSignal is not { } signal || plan.CohortForEvenSignal is not { } even)
        {
            yield break;
        }

        string whole = $"noise on the whole update of {plan.Dimension} parameters: norm {Times(plan.Clip / signal)}, ";
        yield return signal >= 1
            ? whole + $"the clip bound is {Times(signal)} times this norm"
            : whole + $"{Times(1 / signal)} times the clip bound; a cohort of {even:0} of "
                + $"{Math.Ceiling(even * plan.Population / plan.Cohort):0} sites (the same sampling rate) would reduce the "
                + "noise to the clip bound. Fewer parameters, fewer rounds or a larger epsilon also help.";
    }

    private static string Sampling(PrivacyPlan plan) => plan.SamplingRate < 1
        ? "The accounting assumes Poisson sampling: each site is selected independently, so cohorts vary in size, but the sum "
            + $"is always divided by {plan.Cohort}. These numbers do not cover a run that selects exactly {plan.Cohort} sites; "
            + $"such a run has no amplification by sampling, so its epsilon is {plan.EpsilonWithoutSampling:0.00}."
        : plan.Cohort == plan.Population
            ? "Every site takes part in every round, so there is no amplification by sampling."
            : "Sampling does not reduce epsilon here, because the sites add the noise themselves and know when they are "
                + "selected. The accounting assumes that every site takes part in every round.";

    private static string Costs(double noise, double epsilon, string accountant) => $"noise multiplier {noise:0.0000} costs epsilon {epsilon:0.0000} ({accountant})";

    private static string OnCoordinate(string of, double stddev, double signal, bool lacksDimension) =>
        $"noise on each coordinate of the {of}: standard deviation {stddev:0.###e+0}; the clip bound is {Times(signal)} times "
        + "this value"
        + (lacksDimension ? " (pass --dimension to see the noise on the whole vector)" : "");

    private static PlanFigure Signal(double coordinate, double? vector, string whole) =>
        new("signal to noise", vector is { } signal ? $"{signal:0.###}" : $"{coordinate:0.##}", vector is null ? "one coordinate" : whole);

    private static string Times(double ratio) => ratio is >= 0.1 and < 1e6 ? $"{ratio:0.##}" : $"{ratio:0.##e+0}";
}
