using System.Text.Json;
using Shared;
using Shared.Networks;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests sites on separate hosts, over real TCP with queues and lost packets.</summary>
public sealed class RemoteSiteTests
{
    [Fact]
    public async Task New_sites_are_listed_and_count_despite_a_deep_queue_a_cut_and_a_new_address()
    {
        string? unavailable = NetworkNamespace.Unavailable();
        Assert.SkipWhen(unavailable is not null, unavailable ?? "");
        using var federation = new RemoteFederation(BuiltProgram.PathOf);
        federation.AddSite("cut", new LineQuality(100, 20), "node.emulate.overhead=5s", "node.membership=guest");
        federation.AddSite("queued", new LineQuality(2, 20, QueueSeconds: 4));
        federation.Nodes[1].Await("cluster");
        IEnumerable<string> Members(string key) => federation.Ask(["members"]).GetProperty("members").EnumerateArray()
            .Select(site => $"{site.GetProperty("name")} {site.GetProperty(key)}");
        Assert.Contains(Enumerable.Range(0, 20), _ => Members("state").SequenceEqual(["cut connected", "queued connected"]));

        string file = federation.PathOf("run.conf");
        File.WriteAllText(file, """
            name = remote, run { rounds = 1, members-min = 2, deadline = 10 min }
            model { kind = mlp, hidden = [600, 600] }, data { source = declared, label = outcome }
            """);
        federation.Ask(["start", file]);
        federation.Nodes.ForEach(node => node.Await("connected", entry => entry.GetProperty("run").GetString() == "remote"));
        await Task.Delay(TimeSpan.FromSeconds(2), TestContext.Current.CancellationToken);
        Task cut = federation.Sites[0].CutAsync(TimeSpan.FromSeconds(7));
        federation.Sites[0].ChangeAddress();
        await cut;

        federation.Seed.Await("round");
        JsonElement round = federation.Seed.Events("round").Last();
        Assert.Equal(2, round.GetProperty("counted").GetInt32());
        Assert.Contains(federation.Seed.Events("heard"), entry => entry.GetProperty("site").GetString() == "cut");
        Assert.Empty(federation.Nodes[1].Events("disconnected"));
    }
}
