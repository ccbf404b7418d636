namespace FedActors.Hosting.Tests.Library;

public sealed class CalendarRowsTests : LibraryTest
{
    [Fact]
    public async Task A_forecast_reads_times_on_their_local_clocks_and_keeps_the_offset()
    {
        Site[] roads = [.. Patient.Hospitals.Select((name, at) => Site.From(name, Count(zone: -5 * at)))];
        string[] linear = ["linear"];
        Job job = Job.Forecast("Cars", time: "Time", TimeSpan.FromDays(1)).With("model.candidates", linear);

        IReadOnlyList<ForecastStep> steps = (await SimulateAsync(job, roads)).Model.Forecast(Count(zone: 9));

        Assert.Equal("2024-10-29T08:00:00.000+09:00", Assert.Single(steps, step => step.Prediction.Value > 150).Time);
    }

    /// <summary>Summer time ends one day before the last row.</summary>
    private static Hour[] Count(int zone) => [.. Enumerable.Range(0, 24 * 27)
        .Select(at => new DateTimeOffset(2024, 10, 1, 0, 0, 0, default).AddHours(at))
        .Select(time => time.ToOffset(TimeSpan.FromHours(time.Day < 27 ? zone + 1 : zone)))
        .Select((time, at) => new Hour(time, (time.Hour == 8 ? 500 : 100) + (at % 11)))];

    private sealed record Hour(DateTimeOffset Time, double Cars);
}
