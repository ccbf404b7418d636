namespace FedActors.Reports.Pages;

/// <summary>Says in sentences what a plan computes.</summary>
internal static class PrivacyPlanText
{
    /// <summary>A plan of client-level privacy.</summary>
    public static PlanText Of(PrivacyPlan plan) => new(
        $"{plan.Rounds} rounds, {plan.Cohort} of {plan.Population} centres in each (rate {(double)plan.Cohort / plan.Population:0.######}), delta {plan.Delta:0.###e+0}, clip {plan.Clip:0.####}",
        [.. Noise(plan)],
        plan.Accountant,
        plan.Curve,
        [
            new("epsilon", $"{plan.Epsilon:0.000}", $"after {plan.RoundsWithinBudget} rounds, {plan.Accountant}"),
            new("noise multiplier", $"{plan.NoiseMultiplier:0.000}", "of the clip bound"),
            .. plan.Shares is { } shares ? (PlanFigure[])[new("noise of each centre", $"{shares.NoiseMultiplier:0.000}", "of the clip bound")] : [],
            new("noise on the mean", $"{plan.StddevOfMean:0.###e+0}", "standard deviation of a coordinate"),
            Signal(plan.CoordinateSignal, plan.VectorSignal, "whole update"),
        ],
        [.. Signal(plan), Sampling(plan)],
        JsonSerializer.Serialize(plan, ReportJson.Default.PrivacyPlan));

    public static PlanText Of(ExamplePlan plan) => new(
        $"{plan.Rounds} rounds of {plan.Steps} steps each at a centre of {plan.Examples} examples, {plan.Batch:0.##} in a batch, delta {plan.Delta:0.###e+0}, clip {plan.Clip:0.####}",
        [(plan.WantedEpsilon is { } wanted ? $"noise multiplier {plan.NoiseMultiplier:0.0000} for epsilon {wanted:0.####}" : Costs(plan.NoiseMultiplier, plan.Epsilon, plan.Accountant))
            + $"; the centre adds it in every step ({plan.Mechanism})"],
        plan.Accountant,
        plan.Curve,
        [
            new("epsilon", $"{plan.Epsilon:0.000}", $"after {plan.Rounds} rounds, {plan.Accountant}"),
            new("noise multiplier", $"{plan.NoiseMultiplier:0.000}", "of the clip bound"),
            new("noise on the mean", $"{plan.StddevOfMean:0.###e+0}", "standard deviation of a coordinate"),
            Signal(plan.CoordinateSignal, plan.VectorSignal, "whole gradient"),
        ],
        [
            OnCoordinate("mean gradient", plan.StddevOfMean, plan.CoordinateSignal, plan.Dimension is null),
            .. plan.VectorSignal is { } signal ? (string[])[$"noise on the whole gradient of {plan.Dimension} parameters: {Times(1 / signal)} times the clip bound in each step"] : [],
            "Accounted is a centre that takes part in every round; one with fewer examples, with one more step in a pass, or with rounds of other runs may have spent more. Each centre keeps that account itself.",
        ],
        JsonSerializer.Serialize(plan, ReportJson.Default.ExamplePlan));

    private static IEnumerable<string> Noise(PrivacyPlan plan)
    {
        yield return plan.WantedEpsilon is { } wanted
            ? $"noise multiplier {plan.NoiseMultiplier:0.0000} for epsilon {wanted:0.####} ({(plan.NoiseMultiplierPld is { } pld ? $"pld wants {pld:0.0000}, rdp" : "rdp wants")} {plan.NoiseMultiplierRdp:0.0000})"
            : Costs(plan.NoiseMultiplier, plan.Epsilon, plan.Accountant);
        if (plan.RoundsWithinBudget < plan.Rounds)
        {
            yield return $"the budget ends the run after {plan.RoundsWithinBudget} of {plan.Rounds} rounds; attempts that fail after their noise was drawn cost as much as rounds";
        }

        if (plan.Shares is not { } shares)
        {
            yield break;
        }

        yield return $"each centre adds {plan.Noise} noise of multiplier {shares.NoiseMultiplier:0.0000} to its own update";
        yield return $"a round opens with {shares.SurvivorsMin} of {plan.Cohort} updates or more; with {shares.ColludersMax} of them colluding, noise of multiplier {shares.LeastMultiplier:0.0000} is left. "
            + $"With nobody missing the sum has {shares.WholeMultiplier:0.0000}.";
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
            ? whole + $"the clip bound is {Times(signal)} times that"
            : whole + $"{Times(1 / signal)} times the clip bound; a cohort of {even:0} of {Math.Ceiling(even * plan.Population / plan.Cohort):0} centres at the same rate would make them equal. " +
                "Fewer parameters, fewer rounds or a larger epsilon help too.";
    }

    private static string Sampling(PrivacyPlan plan) => plan.SamplingRate < 1
        ? $"Accounted is Poisson sampling: each centre is in a round by a draw of its own, so that cohorts vary in size and the mean is divided by {plan.Cohort} all the same. " +
            $"A run that takes exactly {plan.Cohort} centres is not covered by these numbers; without any credit for sampling its epsilon is {plan.EpsilonWithoutSampling:0.00}."
        : plan.Cohort == plan.Population
            ? "Every centre is in every round: nothing is gained by sampling, and none is counted on."
            : "Centres that add noise know that they take part: no credit for sampling is counted on, as if every centre were in every round.";

    private static string Costs(double noise, double epsilon, string accountant) => $"noise multiplier {noise:0.0000} costs epsilon {epsilon:0.0000} ({accountant})";

    private static string OnCoordinate(string of, double stddev, double signal, bool lacksDimension) =>
        $"noise on each coordinate of the {of}: standard deviation {stddev:0.###e+0}, the clip bound is {Times(signal)} times that"
        + (lacksDimension ? " (--dimension tells how it is for the whole of it)" : "");

    private static PlanFigure Signal(double coordinate, double? vector, string whole) =>
        new("signal to noise", vector is { } signal ? $"{signal:0.###}" : $"{coordinate:0.##}", vector is null ? "one coordinate" : whole);

    private static string Times(double ratio) => ratio is >= 0.1 and < 1e6 ? $"{ratio:0.##}" : $"{ratio:0.##e+0}";
}
