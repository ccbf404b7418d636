using System.Text.Json;
using System.Text.Json.Serialization;

namespace FedActors.Hosting.Tests.Library;

/// <summary>Replaces the library, as the tests and clients of a user's program do.</summary>
public sealed partial class FakeTests : LibraryTest
{
    [Fact]
    public async Task A_client_reads_back_a_class_a_number_and_a_problem()
    {
        string[] columns = ["Age"];
        foreach (Job job in new[] { Mortality, Job.Regress("Cost") with { Rounds = 2 } })
        {
            FederatedModel model = (await RunAsync(job.With("data.columns", columns))).Model;
            Assert.All(model.PredictAll([new { Age = "61" }, new { Age = "old" }]), sent =>
            {
                string json = JsonSerializer.Serialize(sent, ClientJson.Default.Prediction);
                Assert.Equivalent(sent, JsonSerializer.Deserialize(json, ClientJson.Default.Prediction), strict: true);
                Assert.Equivalent(sent, Newtonsoft.Json.JsonConvert.DeserializeObject<Prediction>(json), strict: true);
            });
        }

        Assert.Empty(JsonSerializer.Deserialize("""{"class":"yes"}""", ClientJson.Default.Prediction)!.Scores);
    }

    [Fact]
    public async Task A_fake_federation_gives_its_rounds_and_its_result()
    {
        var result = new RunResult("trial")
        {
            Ending = RunEnding.Partial,
            Rounds = [new Round(1) { Contributors = ["north"], Dropouts = ["south"] }],
            Scores = new Dictionary<string, Score> { ["auc"] = new(0.9) },
            Sites = [new SiteParticipation("north", 1, 0, 1) { HasTrained = true }],
        };
        var federation = new FakeFederation(() => new Run(result));

        await using Run run = await federation.StartAsync(Mortality, Cancellation);
        await run.StopAsync(Cancellation);

        Assert.Equal("round 1: 1 update of 2", $"{await run.RoundsAsync(Cancellation).SingleAsync(Cancellation)}");
        Assert.Same(result, await federation.RunAsync(Mortality, Cancellation));
        Assert.Throws<InvalidOperationException>(() => result.Model);
        await Assert.ThrowsAsync<ClusterException>(
            () => new FakeFederation(() => throw new ClusterException("No answer.")).RunAsync(Mortality, Cancellation));
    }

    private sealed class FakeFederation(Func<Run> start) : IFederation
    {
        public Task<Run> StartAsync(Job job, CancellationToken cancellationToken = default) => Task.FromResult(start());
    }

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Prediction))]
    private sealed partial class ClientJson : JsonSerializerContext;
}
