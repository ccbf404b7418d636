using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;

namespace FedActors.Hosting.Tests.Library;

public sealed class ForecastUseTests : LibraryTest
{
    private static readonly DateOnly Monday = new(2025, 1, 6);
    private static readonly Sale[] Recent = [.. Draw("north", 20), .. Draw("south", 50)];
    private static readonly Job Week =
        Job.Forecast("Sold", time: "Day", TimeSpan.FromDays(7)).With("model.series", "Shop").With("model.candidates", new[] { "linear" });

    private static readonly Lazy<Task<FederatedModel>> Trained = new(() => TrainAsync(Week));

    [Fact]
    public async Task Each_series_gets_the_times_values_and_intervals_of_the_command()
    {
        FederatedModel model = (await Trained.Value).WithIntervals(0.95, 0.8);
        model.Save(PathOf("model.safetensors"));
        File.WriteAllLines(PathOf("recent.csv"), ["Shop,Day,Sold", .. Recent.Select(row => $"{row.Shop},{row.Day:O},{row.Sold}")]);

        IReadOnlyList<ForecastStep> steps = model.Forecast(Recent);

        Assert.Equal(
            RunCommand("predict", "--model", "model.safetensors", "--data", "recent.csv", "--interval", "95,80").Trim().Split('\n')[^14..],
            steps.Select(step => $"{step.Series},{step.Time},{(float?)step.Prediction.Value},"
                + string.Concat(step.Prediction.Intervals!.Select(each => $"{(float)each.Lower},{(float)each.Upper},"))));
        Assert.Equal(Monday.AddDays(140).ToDateTime(default), steps[0].Date);
        Assert.All(steps.Select(step => step.Prediction), answer =>
        {
            (PredictionInterval wide, PredictionInterval narrow) = (answer.Intervals![0], answer.Intervals[1]);
            double[] rising = [wide.Lower, narrow.Lower, answer.Scores.Single(), narrow.Upper, wide.Upper];
            Assert.Equal(rising.Order().Distinct(), rising);
        });
        Assert.Equal(
            steps[0].Prediction.Intervals, model.PredictAll([.. Recent, new("north", Monday.AddDays(140), null)])[^1].Intervals);
        Assert.Contains("Shop: south", model.DrawForecast(Recent));
    }

    [Fact]
    public async Task A_service_forecasts_and_its_client_reads_the_answer()
    {
        FederatedModel plain = await Trained.Value;
        plain.Save(PathOf("model.safetensors"));
        using ServiceProvider services = new ServiceCollection()
            .AddFederatedModel<Sale>(PathOf("model.safetensors"), prepare: model => model.WithIntervals(0.8)).BuildServiceProvider();

        IReadOnlyList<ForecastStep> steps = services.GetRequiredService<IFederatedModel<Sale>>().Forecast(Recent);

        Assert.Equal(0.8, steps[0].Prediction.Intervals!.Single().Coverage);
        Assert.Equal(
            steps.Select(step => $"{step.Date} {step}"),
            JsonSerializer.Deserialize<ForecastStep[]>(JsonSerializer.Serialize(steps))!.Select(step => $"{step.Date} {step}"));
        Assert.DoesNotContain("Intervals", JsonSerializer.Serialize(plain.Forecast(JsonSerializer.SerializeToElement(Recent))));
    }

    [Fact]
    public async Task A_short_series_and_an_unusable_row_have_problems()
    {
        object[] rows = [.. Recent, new Sale("new", Monday, 30), new { Shop = "north", Day = "soon", Sold = 3 }];

        ILookup<string?, Prediction> answers =
            (await Trained.Value).WithIntervals(0.8).Forecast(rows).ToLookup(step => step.Series, step => step.Prediction);

        Assert.Equal(7, answers["new"].Count(answer => answer is { Value: > 0, Problem: not null }));
        Assert.Contains("soon", answers["north"].Single(answer => answer.Value is null).Problem);
        Assert.Equal(7, answers["south"].Count(answer => answer.Problem is null));
    }

    [Fact]
    public async Task A_call_that_cannot_be_answered_says_why()
    {
        (FederatedModel forecast, FederatedModel other) = (await Trained.Value, (await SimulateAsync(Mortality)).Model);

        Assert.Contains("such as 0.8", Assert.Throws<ArgumentOutOfRangeException>(() => forecast.WithIntervals(80)).Message);
        Assert.Contains("there are none", Assert.Throws<InvalidModelException>(() => forecast.Forecast<Sale>([])).Message);
        Assert.Contains("Sold", Assert.Throws<InvalidModelException>(() => forecast.Forecast([new { Day = Monday }])).Message);
        Assert.All(
            new Func<object>[] { () => other.WithIntervals(0.8), () => other.Forecast(Recent), () => other.DrawForecast(Recent) },
            call => Assert.Contains("is not a forecast", Assert.Throws<InvalidModelException>(call).Message));
    }

    [Fact]
    public async Task A_time_and_a_series_may_have_several_properties()
    {
        static Visit[] Count(int level) => [.. Enumerable.Range(0, 96)
            .Select(at => new Visit(2020 + (at / 24), 1 + (at / 2 % 12), "north", at % 2, level + (at % 24) + (at % 5)))];
        Job job = Job.Forecast("Count", time: "[Year, Month]", TimeSpan.FromDays(30))
            .With("model.series", new[] { "Region", "Age" }).With("model.candidates", new[] { "linear" });
        Site[] sites = [.. Patient.Hospitals.Select((name, at) => Site.From(name, Count(50 + at)))];

        FederatedModel model = (await new SimulatedFederation(sites).RunAsync(job, CancellationToken.None)).Model;

        Assert.Equal(
            [("north, 0", "2024 1", new DateTime(2024, 1, 1)), ("north, 1", "2024 1", new DateTime(2024, 1, 1))],
            model.Forecast(Count(50)).Select(step => (step.Series!, step.Time, step.Date!.Value)));
    }

    private static async Task<FederatedModel> TrainAsync(Job job)
    {
        Site[] shops = [.. Patient.Hospitals.Select((name, at) => Site.From(name, Draw(name, 10 + (5 * at))))];
        return (await new SimulatedFederation(shops).RunAsync(job, CancellationToken.None)).Model;
    }

    private static Sale[] Draw(string shop, int level)
    {
        var random = new Random(level);
        return [.. Enumerable.Range(0, 140).Select(day => new Sale(shop, Monday.AddDays(day), (level * (1 + (day % 7))) + random.Next(9)))];
    }

    private sealed record Sale(string Shop, DateOnly Day, int? Sold);

    private sealed record Visit(int Year, int Month, string Region, int Age, int Count);
}
