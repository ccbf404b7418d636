using FedActors.Analyses.Features;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>Chooses the clock of a series, and counts the horizon in its steps.</summary>
internal sealed class ClockPlanner(ContestProblem problem, SeriesSurvey survey)
{
    // A week of minutes and a year of half hours are within this limit.
    private const int HorizonStepsMax = 20_000;
    private const double Day = SeriesPlan.SecondsPerDay, Month = SeriesPlan.SecondsPerMonth;

    /// <summary>Returns a plan without key, season and window, or null if the rows have no usable order in time.</summary>
    /// <exception cref="AnalysisException">The run has a horizon, but the rows cannot be forecast.</exception>
    public SeriesPlan? Plan()
    {
        bool forecasts = problem.Options.Horizon is not null;
        if (forecasts && FindObstacle() is { } obstacle)
        {
            throw new AnalysisException(obstacle);
        }

        if (problem.Time is not { } time || survey.Step == 0)
        {
            return null;
        }

        (SeriesClock clock, double step) = ChooseClock(time, survey);
        int horizon = forecasts ? CountHorizon(problem.Options.Horizon!, time, clock, step) : 0;
        return new SeriesPlan(time.Name, clock, step, horizon)
        {
            Calendar = time.Calendar,
            HasLocalCalendar = time.Calendar is not null && problem.Study.UsesLocalCalendar,
        };
    }

    /// <summary>Checks a horizon against one site's time column, before there is a run.</summary>
    /// <returns>The site's sums for a <see cref="SeriesSurvey"/>.</returns>
    /// <exception cref="AnalysisException">The horizon is too long, or its unit does not suit the times.</exception>
    public static double[] RequireHorizon(string horizon, ValueColumn own, double[]? series)
    {
        var time = new StudyColumn(own.Name) { IsDate = own.Calendar is not null, Calendar = own.Calendar };
        Dictionary<string, double[]> columns = new()
        {
            [time.Name] = own.LocalTimes ?? own.Values.ToArray(),
            [Study.SeriesColumn] = series ?? new double[own.Values.Length],
        };
        var sums = new double[SeriesSurvey.Length];

        // The step does not depend on the label.
        SeriesSurvey.Write(new SiteData(own.Values.Length, columns) { CellMin = 1 }, time, label: time.Name, sums);
        if (SeriesSurvey.Read(sums) is { Step: > 0 } survey)
        {
            (SeriesClock clock, double step) = ChooseClock(time, survey);
            _ = CountHorizon(horizon, time, clock, step);
        }

        return sums;
    }

    /// <summary>Returns the lengths in steps of the day, the week and the year, as far as they are whole.</summary>
    public static IEnumerable<int> ListSeasons(SeriesClock clock, double step)
    {
        double[] lengths = clock switch
        {
            SeriesClock.Seconds => [Day, 7 * Day, 364 * Day],
            SeriesClock.Months => [12 * Month],
            _ => [],
        };
        return lengths.Select(length => length / step)
            .Where(steps => steps is >= 2 and < int.MaxValue && Math.Abs(steps - Math.Round(steps)) < 0.01)
            .Select(steps => (int)Math.Round(steps));
    }

    /// <summary>Returns why the rows cannot be forecast, or null.</summary>
    public string? FindObstacle()
    {
        string? time = problem.Options.TimeColumn;
        if (problem.Time is null || survey.Step == 0)
        {
            return $"a forecast needs several different times in each series, but \"{time}\" has too few.";
        }

        if (survey.HasEvents)
        {
            return $"many rows have the same \"{time}\" as another row, but another \"{problem.Raw.Label.Name}\". If a table has "
                + "several series, such as one for each machine, name the columns that tell them apart in model.series. If "
                + "the time has further parts, such as the hour, list all its columns in data.time-column. If "
                + "the rows are events, add them up for each hour or day.";
        }

        return survey.HasOneSpacing ? null : $"the sites' rows are differently spaced in \"{time}\", as hourly "
            + "and daily rows are. Bring the tables to one spacing, or leave the other sites out.";
    }

    private static (SeriesClock Clock, double Step) ChooseClock(StudyColumn time, SeriesSurvey survey)
    {
        if (!time.IsDate)
        {
            return (SeriesClock.Plain, survey.Step);
        }

        double months = Math.Round(survey.Step / Month);
        bool isMonthly = months >= 1 && Math.Abs(survey.Step - (months * Month)) < 1.5 * Day;
        return isMonthly ? (SeriesClock.Months, months * Month) : (SeriesClock.Seconds, Math.Max(1, Math.Round(survey.Step)));
    }

    private static int CountHorizon(string stated, StudyColumn time, SeriesClock clock, double step)
    {
        ForecastSpan horizon = ForecastSpan.Parse(stated)!;
        double? unit = horizon.UnitSeconds ?? ForecastSpan.MeasurePeriod(time.Calendar);
        if (time.IsDate != unit is not null)
        {
            string needed =
                time.IsDate ? "dates, so the horizon needs a unit, as in 7d" : "numbers, so the horizon must be a bare number";
            throw new AnalysisException($"\"{time.Name}\" holds {needed}.") { Setting = "horizon" };
        }

        // Rounding up keeps every feature at least a horizon old. Months differ by a few days.
        double steps = Math.Ceiling((horizon.Amount * (unit ?? 1) / step) - (clock == SeriesClock.Months ? 0.1 : 1e-6));
        return steps <= HorizonStepsMax ? Math.Max(1, (int)steps) : throw new AnalysisException(
            $"{stated} is {steps:N0} steps of \"{time.Name}\", but the limit is {HorizonStepsMax:N0}. Shorten "
            + "model.horizon, or add the rows up to longer steps.") { Setting = "horizon" };
    }
}
