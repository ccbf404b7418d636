using System.Net;
using System.Net.Sockets;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests the health probes that a node serves at <c>node.probes</c>, for example to Kubernetes.</summary>
public sealed class ProbeTests
{
    private const string Run = """
        name = trial
        run { rounds = 3, cohort = 1, members-min = 1, uploads-min = 1 }
        data { source = blobs, blobs { features = 2, classes = 2, examples = 40, test-examples = 10 } }
        """;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_is_ready_while_a_seed_answers_also_after_the_run(bool hasTable)
    {
        using var cluster = new Cluster(hasTable ? $"{Run}\ndata.source = declared" : Run);
        string table = Path.Combine(Path.GetDirectoryName(cluster.RunFile)!, "rows.csv");
        await File.WriteAllLinesAsync(table, ["age,outcome", .. Enumerable.Range(20, 60).Select(age => $"{age},{(age < 50 ? "well" : "ill")}")], Stop);
        Site node = cluster.Node(0, ["node.probes=\"127.0.0.1:0\"", .. hasTable ? ["data.source=csv", $"data.csv.file=\"{table}\"", "data.csv.label=outcome"] : Array.Empty<string>()]);
        using var prober = new HttpClient { BaseAddress = new Uri(node.Await("probes").Text("address")!) };
        Assert.Equal((HttpStatusCode.OK, "ok"), await AskAsync("/livez"));
        Assert.Equal((HttpStatusCode.ServiceUnavailable, "not-connected"), await AskAsync("/readyz"));

        Site seed = cluster.Seed();
        node.Until("run-ended");
        await UntilAsync(HttpStatusCode.OK);

        seed.Terminate();
        seed.End();
        await UntilAsync(HttpStatusCode.ServiceUnavailable);
        Assert.Equal((HttpStatusCode.OK, "ok"), await AskAsync("/livez"));

        cluster.Seed();
        await UntilAsync(HttpStatusCode.OK);

        async Task<(HttpStatusCode Status, string Text)> AskAsync(string path)
        {
            using HttpResponseMessage answer = await prober.GetAsync(path, Stop);
            return (answer.StatusCode, await answer.Content.ReadAsStringAsync(Stop));
        }

        async Task UntilAsync(HttpStatusCode status)
        {
            for (int tries = 0; (await AskAsync("/readyz")).Status != status; tries++)
            {
                Assert.True(tries < 2400, $"In two minutes /readyz never answered {status}.");
                await Task.Delay(50, Stop);
            }
        }
    }

    [Fact]
    public void A_port_that_is_taken_ends_the_node_with_the_settings_name()
    {
        using var cluster = new Cluster(Run);
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        (int code, string errors) = cluster.NodeProcess(0, $"node.probes=\"{taken.LocalEndpoint}\"").End();
        Assert.Equal(3, code);
        Assert.Contains($"node.probes: cannot listen on {taken.LocalEndpoint}", errors, StringComparison.Ordinal);
    }
}
