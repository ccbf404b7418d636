using System.Diagnostics;
using System.Text.Json;
using FedActors.Core.Rounds;
using FedActors.Sites.Records;
using FedActors.Storage;
using FedActors.Storage.Opening;

namespace FedActors.EndToEnd.Tests;

public sealed partial class JoiningTests
{
    [Fact]
    public void Invited_sites_mask_a_network_through_a_straggler_and_a_dropout_and_decline_a_run_without_masks()
    {
        string[] names = ["north", "south", "west"], kit = ["--kit", At("study/kits/operator")];
        OperatorCommand.Run(["init", "--to", At("study"), "--host", $"127.0.0.1:{_port}", .. names]);
        using var seed = HostedSite.Seed(_log, "seed", At("study/kits/seed-1"));
        Process invite = Begin("study", ["invite", .. names]);
        foreach ((int site, string name) in names.Index())
        {
            string line = ReadUntil(invite, "fedactors join", isLast: false).Split(' ')[2];
            Run("away", ["join", line, "--data", WriteLearnableTable(name, site)]);
        }

        End(invite);
        using var north = HostedSite.Node(_log, "north", At("away/north"), []);
        using var straggler = HostedSite.Node(_log, "south", At("away/south"), ["node.emulate.overhead=300ms"]);
        using var dropout = HostProcess.Node(_log, "west", At("away/west"));
        Array.ForEach<Site>([north, straggler, dropout], node => node.Until("cluster"));

        string[] start = ["start", "--label", "outcome", "--model", "mlp", .. kit];
        string run = StandingCluster.Text(OperatorCommand.Ask(start), "runId");
        seed.UntilRound(5);
        dropout.Kill();
        JsonElement summary = OperatorCommand.Ask(["results", "--run", run, "--wait", .. kit]).GetProperty("summary");

        Assert.Equal(("better", "2"), (StandingCluster.Text(summary, "againstConstant"), StandingCluster.Text(summary, "sites")));
        using FederationStore store = StoreFactory.Open(
            new StoreAddress.Sqlite(At("study/kits/seed-1/store")), new StoreOptions { ReadOnly = true });
        RoundRecord[] rounds = [.. store.ReadEntries(run).Select(entry => entry.Open(store.Name))];
        Assert.Equal((3, 2), (rounds[0].Accepted.Count, rounds[^1].Accepted.Count));

        using var returned = HostedSite.Node(_log, "west", At("away/west"), []);
        string refusal = Run("study", [.. start, "--set", "name=robust", "--set", "aggregation.rule=median", "--wait"], code: 4);

        Assert.Contains("must add unmasked-updates to node.policy.permissions", refusal, StringComparison.Ordinal);
        Assert.All(names, name =>
        {
            SiteLogEntry[] updates = [.. SiteLog.Read(At($"away/{name}/state")).Where(entry => entry.Kind == "update")];
            Assert.NotEmpty(updates);
            Assert.All(updates, update => Assert.Equal((run, true), (update.Run, update.Masked)));
        });
    }

    private string WriteLearnableTable(string site, int seed)
    {
        var random = new Random(seed);
        File.WriteAllLines(At($"{site}.csv"), Enumerable.Range(0, 300).Select(_ => random.Next(20, 80))
            .Select(age => $"{age},{random.Next(50, 99)},{(age + random.Next(-15, 16) > 50 ? "yes" : "no")}")
            .Prepend("age,weight,outcome"));
        return At($"{site}.csv");
    }
}
