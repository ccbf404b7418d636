using System.Text.Json;
using FedActors.Core.Policy;

namespace FedActors.EndToEnd.Tests;

public sealed class SiteBudgetTests
{
    [Fact]
    public void A_site_sees_what_client_level_privacy_has_cost_it()
    {
        using var cluster = new Cluster("""
            name = first, model.kind = softmax, data { source = blobs, centres = 2 }
            run { rounds = 5, cohort = 2, members-min = 2 }
            privacy { mechanism = central, noise-multiplier = 1, epsilon = 100, accountant = rdp, population = all }
            """);
        Site seed = cluster.Seed();
        cluster.Node(0);
        cluster.Node(1);
        seed.Until("run-ended");

        string[] command = ["site", "budget", "--kit", cluster.KitOf("node-0")];
        JsonElement ledger = OperatorCommand.Ask(command).GetProperty("dataSets")[0].GetProperty("clientLevel");

        Assert.InRange(ledger.GetProperty("spent").GetDouble(), new SpentPrivacy(InverseSquares: 5).Epsilon(1e-5), 100);
        Assert.Contains("Client-level privacy", OperatorCommand.Run(command), StringComparison.Ordinal);
    }
}
