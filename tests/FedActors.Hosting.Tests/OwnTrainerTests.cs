using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Payloads;
using Microsoft.AspNetCore.Builder;

namespace FedActors.Hosting.Tests;

/// <summary>Tests a program's custom <see cref="ITrainer"/> in a run.</summary>
public sealed partial class OwnTrainerTests
{
    private const string Alone = $"{Federation.Trial}run {{ cohort = 1, members-min = 1 }}\n", Declared = "data { source = declared, declared { features = 2, classes = 2 } }";

    private const string Private = $"{Alone}training.example-privacy {{ noise-multiplier = 1.2, clip-norm = 1, delta = 1e-5 }}\n";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_program_s_trainer_makes_a_model_that_FedActors_reads_alike()
    {
        // The seed node evaluates the model on similar rows with the built-in softmax.
        (float[] Features, bool IsIll)[] rows = [.. Enumerable.Range(0, 200).Select(i => ((float[])[(i % 20 / 10f) - 0.95f, (i / 20 / 5f) - 0.9f], i % 20 > 13))];
        float[] deviations = [.. Enumerable.Range(0, 2).Select(i => MathF.Sqrt(rows.Average(row => row.Features[i] * row.Features[i])))];
        await using var federation = new Federation($"{Alone}run.rounds = 100, training.learning-rate = 2, data {{ source = csv, csv {{ file = \"../../rows.csv\", label = ill }} }}\n");
        await File.WriteAllLinesAsync(
            Path.Combine(federation.Directory, "rows.csv"), ["x,y,ill", .. rows.Select(row => FormattableString.Invariant($"{row.Features[0]},{row.Features[1]},{(row.IsIll ? 1 : 0)}"))], Cancellation);
        await federation.SeedAsync(_ => { });
        await federation.WebAsync("anna", 0, new WardTrainer([.. rows.Select(row => (row.Features.Zip(deviations, (x, deviation) => x / deviation).ToArray(), row.IsIll))]), Declared);
        await federation.SaysAsync("round 100 of 100");

        string last = federation.Said.Single(said => said.Contains("round 100 of 100", StringComparison.Ordinal));
        Assert.InRange(double.Parse(Accuracy().Match(last).Groups[1].Value, CultureInfo.InvariantCulture), 90, 100);
    }

    [Fact]
    public async Task What_a_trainer_throws_stays_in_its_own_log_and_why_the_run_fails_with_the_operators()
    {
        await using var federation = new Federation($"{Alone}run.attempts-max = 1\n");
        await federation.SeedAsync(_ => { });
        await federation.WebAsync("anna", 0, new Throwing(), Declared);
        await federation.SaysAsync("the run has ended: it has failed; the operators can see the reason");

        Assert.StartsWith("Warning: training in round 1 broke: System.FormatException", Assert.Single(federation.Said, said => said.Contains("Jane Doe", StringComparison.Ordinal)), StringComparison.Ordinal);
        Assert.Contains("by anna: Training of anna in round 1 failed", Assert.Single(federation.Said, said => said.Contains("the run has failed", StringComparison.Ordinal)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_trainer_that_adds_no_noise_gets_no_private_task_and_is_not_charged()
    {
        await using var federation = new Federation(Private);
        await federation.SeedAsync(_ => { });
        await federation.WebAsync("anna", 0, new Throwing(), Declared);
        await federation.SaysAsync("trainer is not an IPrivateTrainer");
        Assert.DoesNotContain(federation.Said, said => said.Contains("were recorded", StringComparison.Ordinal) || said.Contains("Jane Doe", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_page_says_of_a_private_trainer_what_its_account_does()
    {
        await using var federation = new Federation($"{Private}run.rounds = 3\n");
        await federation.SeedAsync(_ => { });
        WebApplication app = await federation.WebAsync("anna", 0, new Blind(), Declared);
        await federation.SaysAsync("the run has ended");

        using var browser = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        JsonElement spent = (await Federation.PageAsync(browser)).GetProperty("spent");
        Assert.Equal(("anna", 3), (spent.GetProperty("site").GetString(), spent.GetProperty("updates").GetInt32()));
        Assert.Contains(federation.Said, said => said.Contains(FormattableString.Invariant($"were recorded for round 3: epsilon {spent.GetProperty("epsilon").GetDouble():0.###} "), StringComparison.Ordinal));
    }

    [GeneratedRegex("accuracy ([0-9.]+) %")]
    private static partial Regex Accuracy();

    private sealed class Throwing : ITrainer
    {
        public long Examples => 100;

        public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation) =>
            throw new FormatException("'Jane Doe;1961-03-04' is no number.");
    }

    /// <summary>A trainer whose update does not depend on its examples, which satisfies any privacy guarantee.</summary>
    private sealed class Blind : IPrivateTrainer
    {
        public long Examples => 100;

        public TrainingOutcome Train(TrainingTask task, ReadOnlySpan<float> model, Span<float> update, CancellationToken cancellation)
        {
            update.Clear();
            return new TrainingOutcome.Trained(Examples, task.Local.StepsOn(Examples), TrainLoss: null, GlobalModel: null);
        }
    }
}
