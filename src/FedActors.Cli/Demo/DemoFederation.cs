namespace FedActors.Cli.Demo;

/// <summary>The settings of the demo's two runs.</summary>
internal static class DemoFederation
{
    public const string FirstRun = "demo", SecondRun = "beside";

    /// <summary>Five sites of different sizes with non-IID data.</summary>
    public static string FirstSettings { get; } = $$"""
        name = {{FirstRun}}
        description = "One seed node and five unequal nodes, as processes on this machine."
        seed = 8
        run { rounds = 100000, cohort = all, uploads-min = 2, members-min = 4, deadline = auto, deadline-min = 200 ms }
        clients.heartbeat = 1 s
        model { kind = mlp, hidden = [50] }
        training { epochs = 1, batch-size = 10, learning-rate = 0.02, weight-decay = 0.005 }
        data { source = synthetic, centres = 5, synthetic { alpha = 0.3, beta = 0.3, examples-max = 4000 } }
        threads = 1
        """;

    /// <summary>
    /// The settings of the second run: the same sites and model as in the first run, but FedProx instead of FedAvg.
    /// </summary>
    public static string SecondSettings { get; } = $"""
        {FirstSettings}
        name = {SecondRun}
        description = "FedProx on the same sites, beside the first run."
        strategy.name = fedprox
        """;
}
