using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using FedActors.Cli.Failures;

namespace FedActors.Cli.Tests;

public sealed class PrivacyCommandTests : IDisposable
{
    private readonly WorkDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_plan_names_the_noise_of_both_accountants_and_keeps_the_budget()
    {
        CliOutcome outcome = Run("plan --rounds 100 --cohort 100 --population 1000 --epsilon 2 --delta 1e-6 --dimension 1000000");
        Assert.Equal((0, ""), (outcome.Code, outcome.Errors));
        Match noise = Regex.Match(outcome.Output, @"noise multiplier ([0-9.]+) for epsilon 2 \(pld requires ([0-9.]+), rdp ([0-9.]+)\)");
        Assert.Equal(2.4977, Number(noise, 2), 2e-3);
        Assert.Equal(2.6699, Number(noise, 3), 2e-3);
        Assert.Equal(Number(noise, 2), Number(noise, 1));
        double[] epsilons = [.. Regex.Matches(outcome.Output, @"after round \d+ +([0-9.]+)").Select(match => Number(match, 1))];
        Assert.Equal(4, epsilons.Length);
        Assert.Equal(epsilons.Order(), epsilons);
        Assert.InRange(epsilons[^1], 1.999, 2);
        Assert.Contains("Poisson", outcome.Output, StringComparison.Ordinal);
        Assert.Contains("do not cover a run that selects exactly 100 sites", outcome.Output, StringComparison.Ordinal);

        // With z sqrt(d) = 2,498 sites, the noise would equal the clipping bound.
        Assert.Matches("a cohort of 249[78] of 249[78][0-9] sites", outcome.Output);
    }

    [Fact]
    public void Json_is_one_object_and_the_rdp_accountant_can_be_chosen()
    {
        CliOutcome outcome = Run("spent --noise 1 --rounds 1000 --cohort 10 --population 1000 --delta 1e-5 --accountant rdp --json");
        Assert.Equal(0, outcome.Code);
        JsonElement plan = JsonDocument.Parse(outcome.Output).RootElement;
        Assert.Equal(2.1013652716430564, plan.GetProperty("epsilon").GetDouble(), 1e-6);
        Assert.Equal("rdp", plan.GetProperty("accountant").GetString());
        Assert.Equal(0.1, plan.GetProperty("stddevOfMean").GetDouble(), 1e-12);
        Assert.True(plan.GetProperty("epsilonWithoutSampling").GetDouble() > 50);
    }

    [Fact]
    public void A_report_is_a_page_with_the_curve_and_replaces_only_its_like()
    {
        const string asked = "spent --noise 5 --rounds 50 --cohort 7 --population 7 --delta 1e-5 --report out";
        Assert.Equal(0, Run(asked).Code);
        string page = File.ReadAllText(Path.Combine(_directory.Path, "out", "index.html"));
        Assert.Contains("<svg", page, StringComparison.Ordinal);
        Assert.Contains("6.573", page, StringComparison.Ordinal);
        Assert.Contains("privacy spent --noise 5", page, StringComparison.Ordinal);
        Assert.DoesNotContain("<script", page, StringComparison.Ordinal);
        Assert.Equal(0, Run(asked).Code);
        File.WriteAllText(Path.Combine(_directory.Path, "out", "rounds.csv"), "round\n");
        RunCommandTests.AssertOneError(Run(asked), ExitCode.Usage);
        File.WriteAllText(Path.Combine(_directory.Path, "out", "thesis.txt"), "dear");
        CliOutcome refused = Run(asked);
        RunCommandTests.AssertOneError(refused, ExitCode.Usage);
        Assert.Contains("thesis.txt", refused.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void A_run_is_planned_from_its_own_settings()
    {
        File.WriteAllText(Path.Combine(_directory.Path, "run.conf"), """
            run { rounds = 30, cohort = 10, uploads-min = 8 }
            data { source = declared, centres = 10, declared { features = 12, classes = 2 } }
            aggregation { encryption = secagg-plus, dropout-rate = 0.2, corruption-rate = 0.2 }
            privacy { mechanism = distributed, noise-multiplier = 3, epsilon = 3, delta = 1e-2 }
            """);
        JsonElement plan = JsonDocument.Parse(Run("plan --config run.conf --json").Output).RootElement;
        JsonElement shares = plan.GetProperty("shares");
        Assert.Equal((8, 2), (shares.GetProperty("survivorsMin").GetInt32(), shares.GetProperty("colludersMax").GetInt32()));

        // The shares of six honest survivors add up to the full noise.
        Assert.Equal(3 / Math.Sqrt(6), shares.GetProperty("noiseMultiplier").GetDouble(), 1e-4);
        Assert.InRange(plan.GetProperty("epsilon").GetDouble(), 2.5, 3);
        Assert.InRange(plan.GetProperty("roundsWithinBudget").GetInt32(), 5, 25);

        CliOutcome refused = Run("plan --config run.conf --rounds 5");
        RunCommandTests.AssertOneError(refused, ExitCode.Usage);
        Assert.Contains("--set run.rounds=", refused.Errors, StringComparison.Ordinal);
        refused = Run("plan --config run.conf --example-level");
        RunCommandTests.AssertOneError(refused, ExitCode.Usage);
        Assert.Contains("does not enable example-level privacy", refused.Errors, StringComparison.Ordinal);
        Assert.Contains("data.source = declared", Run("plan --config run.conf --example-level --set training.example-privacy.noise-multiplier=1").Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("plan --rounds 10 --cohort 10 --population 1000 --epsilon 1 --delta 1e-3", "below 1 / population-size = 0.001")]
    [InlineData("plan --rounds 10 --cohort 11 --population 10 --epsilon 1 --delta 1e-3", "population-size is 10, less than the cohort of 11")]
    [InlineData("plan --rounds 10 --cohort 5 --population 10 --epsilon 0 --delta 1e-3", "--epsilon is '0'")]
    [InlineData("plan --rounds 10 --cohort 5 --population 10 --epsilon NaN --delta 1e-3", "--epsilon is 'NaN'")]
    [InlineData("spent --noise -1 --rounds 10 --cohort 5 --population 10 --delta 1e-3", "--noise is '-1'")]
    [InlineData("plan --rounds 10 --cohort 5 --population 10 --delta 1e-3", "--epsilon")]
    [InlineData("plan --rounds 10 --cohort 5 --population 10 --epsilon 1 --delta 1e-3 --accountant gdp", "gdp")]
    [InlineData("plan --rounds 10 --cohort 5 --population 10 --epsilon 1 --delta 1e-3 --dropout-rate 0.1", "--dropout-rate has no effect with --mechanism central")]
    [InlineData("plan --rounds 10 --cohort 5 --population 10 --epsilon 1 --delta 1e-3 --mechanism distributed", "--dimension is missing")]
    [InlineData("plan --rounds 10 --cohort 5 --population 10 --epsilon 1 --delta 1e-3 --mechanism distributed --dimension 9 --corruption-rate 0.7", "colluders")]
    [InlineData("plan --rounds 10 --cohort 5 --population 10 --epsilon 1 --delta 1e-3 --mechanism distributed --dimension 9 --dropout-rate 1", "--dropout-rate is '1'")]
    [InlineData("plan --rounds 10 --cohort 5 --population 10 --epsilon 1 --delta 1e-3 --mechanism skellam --dimension 9 --accountant pld", "supports only Renyi (RDP) accounting")]
    [InlineData("plan --rounds 10 --epsilon 1 --delta 1e-3 --mechanism dp-sgd --examples 1000", "1/1000")]
    [InlineData("plan --rounds 10 --epsilon 1 --delta 1e-3 --mechanism dp-sgd", "--examples is missing")]
    [InlineData("plan --set run.rounds=10", "--config")]
    [InlineData("spend", "spent?")]
    public void An_impossible_wish_is_code_2_and_says_why(string line, string expected)
    {
        CliOutcome outcome = Run(line);
        RunCommandTests.AssertOneError(outcome, ExitCode.Usage);
        Assert.Contains(expected, outcome.Errors, StringComparison.Ordinal);
    }

    private CliOutcome Run(string line) => CliProcess.Run(_directory.Path, ["privacy", .. line.Split(' ')]);

    private static double Number(Match match, int group) => double.Parse(match.Groups[group].Value, CultureInfo.InvariantCulture);
}
