using FedActors.Analyses.Features;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>Chooses the season and the window of a series.</summary>
internal sealed class SeriesPlanner(ContestProblem problem, SeriesSurvey survey)
{
    private const double Day = SeriesPlan.SecondsPerDay;

    // The window is a whole season if the series cover this many. Only a forecast can use fewer.
    private const double SeasonsMin = 3.5;
    private const int WindowMin = 4, WindowUsual = 16;

    /// <summary>Returns null if the rows have no usable order in time.</summary>
    /// <exception cref="AnalysisException">The run has a horizon, but the rows cannot be forecast.</exception>
    public SeriesPlan? Plan()
    {
        if (new ClockPlanner(problem, survey).Plan() is not { } plan)
        {
            return null;
        }

        (_, SeriesClock clock, double step, int horizon) = plan;
        double steps = survey.Period / step, seasonsMin = horizon > 0 ? 1 : SeasonsMin;
        int season = ClockPlanner.ListSeasons(clock, step)
            .LastOrDefault(length => steps >= seasonsMin * length && IsMain(length, step));
        int window = (int)Math.Clamp(steps / 4, WindowMin, WindowUsual);
        if (season >= WindowMin)
        {
            window = (int)Math.Clamp(steps / SeasonsMin, WindowMin, season);
        }

        string? key =
            survey.HasSeveral || problem.Options.Series is not null ? problem.Options.Series ?? problem.Study.GroupName : null;
        return plan with { Key = key, Season = season, Window = window };
    }

    /// <summary>A forecast needs a whole main season of history, so a year is the main one only if a week cannot be.</summary>
    private static bool IsMain(int season, double step) => season * step <= 8 * Day || step > 3.5 * Day;
}
