using System.Globalization;
using FedActors.Bench.Harness;
using FedActors.Bench.Rounds;
using FedActors.Data.Published;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;
using Shared.Learning;

namespace FedActors.Bench.Learning;

/// <summary>Compares each strategy with FedAvg in the scenario that the strategy was designed for.</summary>
internal static class StrategyBench
{
    // Accuracy is averaged over this many rounds, because it fluctuates if each site has only two classes.
    private const int Window = 10;

    /// <summary>
    /// Counts the rounds needed to reach FedAvg's accuracy after 200 rounds. Uses Fashion-MNIST with two shards per site and
    /// ten-round means.
    /// </summary>
    public static void Rounds(BenchReport report)
    {
        const int rounds = 200;
        using var pictures = new PictureFiles();
        double[] plain = Smooth(pictures, rounds, "strategy.name=fedavg");
        double target = plain[^1];
        int needed = Reached(plain, target) ?? rounds;
        report.Peer($"FedAvg: rounds to its accuracy after {rounds}", needed, "rounds", string.Create(CultureInfo.InvariantCulture, $"accuracy {target:0.000}; {pictures.Kind}"));
        foreach ((string name, string[] settings) in new (string, string[])[]
        {
            ("FedAdam", ["strategy.name=fedadam"]),
            ("FedYogi", ["strategy.name=fedyogi"]),
            ("FedAvgM", ["strategy.name=fedavgm", "strategy.server-learning-rate=0.3"]),
            ("SCAFFOLD", ["strategy.name=scaffold"]),
            ("FedNova", ["strategy.name=fednova"]),
        })
        {
            double[] accuracies = Smooth(pictures, rounds, settings);
            report.Ours(
                $"{name}: rounds to reach FedAvg's accuracy", Reached(accuracies, target), "rounds", atMost: name == "FedAdam" ? needed - 1 : null,
                note: string.Create(CultureInfo.InvariantCulture, $"after {rounds} rounds {accuracies[^1]:0.000}"));
        }
    }

    /// <summary>
    /// Measures accuracy if nine of the ten sites in each round complete only part of their work. An independent implementation
    /// averaged 0.648, 0.774 and 0.842 over four data sets from this generator, with this ranking on each.
    /// </summary>
    public static void Stragglers(BenchReport report)
    {
        for (int set = 0; set < (report.IsQuick ? 1 : 4); set++)
        {
            double dropped = PublishedSettings.WithStragglers("name = fedavg", false, set);
            double free = PublishedSettings.WithStragglers("name = fedprox, fedprox.mu = 0", true, set);
            double held = PublishedSettings.WithStragglers("name = fedprox, fedprox.mu = 1", true, set);
            report.Peer($"Synthetic(1,1), data set {set}: FedAvg, 90 % stragglers dropped", dropped, "accuracy");
            report.Ours("stragglers' partial work kept (FedProx, mu = 0)", free, "accuracy", atLeast: dropped + 0.01);
            report.Ours("partial work kept, with the proximal term (FedProx, mu = 1)", held, "accuracy", atLeast: free + 0.01);
        }
    }

    /// <summary>Measures fairness and personalised models on real images.</summary>
    public static void Centres(BenchReport report)
    {
        using var pictures = new PictureFiles();
        ImageSet images = ImageSet.Load(pictures.Directory);
        double plain = PublishedSettings.WorstOfThree(0, images);
        report.Peer("worst of three non-IID sites, q = 0", plain, "accuracy", pictures.Kind);
        report.Ours("worst of three non-IID sites, q-FedAvg, q = 5", PublishedSettings.WorstOfThree(5, images), "accuracy", atLeast: plain + 0.05);
        foreach (string strategy in new[] { "name = ditto, ditto.lambda = 0.1", "name = fedper", "name = perfedavg, perfedavg.alpha = 0.05", "name = reptile" })
        {
            (double personal, double global) = PublishedSettings.OfTheirOwn(strategy, images);
            report.Ours(
                $"personalised models, Dirichlet(0.1), {strategy}", personal, "accuracy", atLeast: strategy.Contains("ditto", StringComparison.Ordinal) || strategy.Contains("fedper", StringComparison.Ordinal) ? 0.93 : null,
                note: string.Create(CultureInfo.InvariantCulture, $"global model {global:0.000}"));
        }

        plain = PublishedSettings.OfTheirCameras("name = fedavg", images).Global;
        report.Peer("sites whose cameras differ in contrast and brightness, batch normalisation, FedAvg", plain, "accuracy");
        report.Ours("the same sites with local batch normalisation (FedBN)", PublishedSettings.OfTheirCameras("name = fedbn", images).Personal, "accuracy", atLeast: plain);
    }

    private static double[] Smooth(PictureFiles pictures, int rounds, params string[] settings)
    {
        var overrides = new ScenarioOverrides { Rounds = rounds, DataDirectory = pictures.Directory, Settings = settings };
        var log = new RunLog(() => 0);
        ScenarioRun.Run(Scenario.Load(Repository.Find("hocon/scenarios/fashion-mnist.conf"), overrides), log, CancellationToken.None);
        double[] accuracies = [.. log.Rows.Select(row => row.EvaluatedAccuracy!.Value)];
        return [.. accuracies.Select((_, index) => accuracies[Math.Max(0, index + 1 - Window)..(index + 1)].Average())];
    }

    private static int? Reached(double[] accuracies, double target) =>
        Enumerable.Range(Window, accuracies.Length - Window + 1).Cast<int?>().FirstOrDefault(round => accuracies[round!.Value - 1] >= target);
}
