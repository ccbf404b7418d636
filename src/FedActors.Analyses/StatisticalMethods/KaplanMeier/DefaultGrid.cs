using FedActors.Analyses.StatisticalMethods.Survival;

namespace FedActors.Analyses.StatisticalMethods.KaplanMeier;

/// <summary>Chooses a time grid if the analysis states none, and reports what a grid hides.</summary>
internal static class DefaultGrid
{
    private static readonly int[] Round = [1, 2, 5];

    /// <summary>
    /// Returns a round width that is as fine as the sites allow without a permission. Unmasked counts must meet the threshold,
    /// so it is then a tenth of the mean time. If times are stated, the grid has a step at each of them.
    /// </summary>
    /// <param name="bound">A time above all follow-up times.</param>
    public static TimeGrid Of(CurvePlan plan, double meanTime, double bound)
    {
        double finest = bound / KaplanMeierComputation.IntervalsWithoutPermission;
        double allowed = plan.Frame.Study.IsMasked || plan.CellMin == 1 ? finest : Math.Max(meanTime / 10, finest);
        double common = (double)plan.Times.Where(time => time < Math.Min(bound, 1e20)).Select(time => (decimal)time)
            .Aggregate(0m, Divisor);
        if (bound == 0 || common < finest)
        {
            return new(bound == 0 ? 1 : CurveResult.RoundUp(allowed, Round));
        }

        double least = Math.Min(common, allowed);
        var round = new TimeGrid(CurveResult.RoundUp(least, Round));
        return round.Contains(common) ? round : new(common / Math.ScaleB(1, Math.ILogB(common / least)));
    }

    public static IEnumerable<string> Warnings(CurvePlan plan, CurveState state)
    {
        if (plan.Grid is null)
        {
            yield return $"No time grid was specified, so times are rounded up to multiples of {state.Query.Grid!.Width}. The "
                + "results are exact for the rounded times; use the \"grid\" setting to choose another width.";
        }

        if (plan.Times.Where(time => state.Reading(time) is null).ToList() is { Count: > 0 } between)
        {
            yield return "These times are not on the grid, so no estimate is shown for them: "
                + $"{InvariantText.Join(", ", between)}. Choose "
                + "a grid that divides them.";
        }
    }

    private static decimal Divisor(decimal one, decimal other) => other == 0 ? one : Divisor(other, one % other);
}
