using System.Text.Json;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using static FedActors.EndToEnd.Tests.StandingCluster;

namespace FedActors.EndToEnd.Tests;

/// <summary>Many runs on one cluster, with mistakes: every run ends, or says whom it waits for.</summary>
public sealed class StandingClusterTests
{
    private const string Trees = "model { kind = trees, trees { count = 3, depth = 2 } }, data.label = died";
    private const string Diverging = $"{Training}, training.learning-rate = 1e30, run.attempts-max = 1";

    [Fact]
    public async Task Thirty_runs_with_mistakes_a_revocation_and_a_killed_seed_all_end_truthfully()
    {
        using var federation = new StandingCluster(4);
        HostProcess seed = federation.Leading(federation.Cluster.SeedProcess(federation.Sites));
        Site[] nodes = [.. Enumerable.Range(0, 4).Select(site => federation.Node(site))];
        (string Settings, string Outcome)[] kinds =
        [
            (Glm, "finished"), ($"{Training}, data.label = deid", "failed"), (Training, "finished"),
            ($"{Glm}, data.set = cardiolgy", "failed"),
            (Trees, "finished"), ($"{Glm}, data.where = \"age > 200\"", "declined"), (Diverging, "failed"),
            ($"{Training}, run.rounds = 100000", "stopped"),
            ($"{Training}, model.kind = linear, data.regression = false", "failed"), (Glm, "finished"),
        ];
        Dictionary<string, string> results = [];
        List<string> expected = [];
        for (int number = 0; number < 30; number++)
        {
            (string name, (string settings, string outcome)) = ($"run-{number}", kinds[number % kinds.Length]);
            if (number == 20)
            {
                federation.Cluster.Revoke("node-3");
                Assert.Equal(3, nodes[3].End().Code);
                results.Clear();
            }

            Assert.Equal(0, federation.Start(name, settings).Code);
            if (number == 14)
            {
                seed.Kill();
                federation.Seed();
            }

            if (outcome == "stopped")
            {
                Until("a round", () => federation.Rounds(name).Length > 0);
                federation.Ask("stop", "--run", name, "--yes");
            }

            federation.Await(name, outcome);
            expected.Add($"{name} {outcome}");
            if (outcome == "finished" && federation.Rounds(name) is var rounds)
            {
                results.TryAdd(settings, Text(rounds[^1], "model"));
                Assert.Equal((name, results[settings], number < 20 ? "4" : "3"),
                    (name, Text(rounds[^1], "model"), Text(rounds[0], "accepted")));
            }
        }

        Assert.Equal(expected, federation.Listed());
        Assert.Equal(["run-5 declined", "run-15 declined"], federation.Listed("--state", "declined", "--before", "run-25"));
        Assert.Equal(["run-24 finished"], federation.Listed("--kind", "trees", "--limit", "1"));
        Assert.All(nodes[..3], node => Assert.True(node.IsRunning));

        // The dashboard can show each kind of ended run. The second request for a run is answered from memory.
        using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(federation.Cluster.Operator())));
        var dashboard = new SeedClient(transport, [federation.Cluster.Address(1)]);
        foreach (int number in Enumerable.Range(0, kinds.Length).Append(0))
        {
            SeedAnswer page = await dashboard.PassOnAsync(
                HttpMethod.Get, $"{AdminPaths.PageData}?show=run-{number}", null, TestContext.Current.CancellationToken);
            JsonElement shown = JsonElement.Parse(page.Body).GetProperty("run");
            Assert.Equal(expected[number], $"{Text(shown, "runId")} {Text(shown, "outcome")}");
        }

        federation.Cluster.Revoke("node-2");
        nodes[2].End();
        Assert.Contains("revoking node-2, node-3 has left 2", federation.Start("unmasked", Glm).Errors, StringComparison.Ordinal);
        Assert.Equal(0, federation.Start("unmasked", Glm, "--set", "aggregation.encryption=none", "--wait").Code);
    }

    [Fact]
    public void A_waiting_run_names_its_party_and_lets_others_pass_and_the_printed_advice_works()
    {
        using var federation = new StandingCluster(3);
        federation.Seed();
        _ = (federation.Node(0, "node.runs-max=1"), federation.Node(1), federation.Node(2, Manual));

        federation.Start("asked", Glm);
        Until("the wait", () => Text(federation.Status("asked"), "waitsFor") == """{"reason":"approval","parties":["node-2"]}""");
        federation.Run("passing", $"{Glm}, run.sites = [node-0, node-1]");
        federation.Decide(2, "reject", "asked");
        federation.Await(Text(federation.Follow(federation.Await("asked", "declined"), "resume"), "runId"), "finished");

        federation.Decide(2, "approve", "asked");
        federation.Ask("resume", "--run", "asked");
        JsonElement resumed = federation.Await("asked", "finished");
        Assert.StartsWith("""[{"cause":"resumed","from":"declined","by":"olga",""", Text(resumed, "reopenings"), StringComparison.Ordinal);
        Assert.Equal("asked", Text(federation.Follow(resumed, "results"), "run"));

        // Two sites satisfy the minimum, but the refusal must not remove the masks.
        federation.Start("masked", $"{Glm}, run.members-min = 2");
        federation.Decide(2, "reject", "masked");
        federation.Await("masked", "declined");

        (int code, string errors) =
            federation.Start("typo", $"{Glm}, run {{ sites = [node-0, ndoe-1], wait-max = 1 s }}", "--wait");
        Assert.Equal(5, code);
        Assert.DoesNotContain("no effect", errors, StringComparison.Ordinal);
        Assert.Contains("no site named ndoe-1 has ever connected, so the run will wait for it. Did you mean node-1?", errors,
            StringComparison.Ordinal);
        Assert.Contains(
            "Did you mean died?", federation.Start("label", $"{Training}, data.label = deid").Errors, StringComparison.Ordinal);

        federation.Follow(federation.Run("absent", $"{Glm}, run.sites = [node-0, west]", "waiting"), "stop");
        federation.Await("absent", "stopped");
    }

    [Fact]
    public void Training_without_a_number_of_sites_waits_for_a_pending_approval()
    {
        using var federation = new StandingCluster(3);
        federation.Seed();
        _ = (federation.Node(0), federation.Node(1), federation.Node(2, Manual));

        federation.Start("open", Training);
        Until("the wait", () => Text(federation.Status("open"), "waitsFor") == """{"reason":"approval","parties":["node-2"]}""");
        federation.Decide(2, "approve", "open");

        federation.Await("open", "finished");
        Assert.Equal("3", Text(federation.Rounds("open")[0], "accepted"));
    }

    [Fact]
    public async Task A_site_that_declines_neither_counts_nor_gets_the_model_or_the_schema()
    {
        using var federation = new StandingCluster(3);
        Site seed = federation.Seed();
        _ = (federation.Node(0), federation.Node(1), federation.Node(2, "node.policy.runs=[other]"));
        async Task<SeedAnswer> Get(string site, string path)
        {
            using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(federation.Cluster.KitOf(site))));
            return await new SeedClient(transport, [federation.Cluster.Address(1)])
                .PassOnAsync(HttpMethod.Get, path, null, TestContext.Current.CancellationToken);
        }

        Assert.Equal(4, federation.Start("long", $"{Training}, run {{ members-min = 3, rounds = 100000 }}", "--wait").Code);
        Assert.Empty(federation.Rounds("long"));
        federation.Follow(federation.Status("long"), "resume");
        Until("a round", () => federation.Rounds("long").Length > 0);
        async Task<bool> GetsSchema(string site) =>
            JsonElement.Parse((await Get(site, $"/v1/brief?after=0&run=&protocol={Network.Wire.ProtocolVersion.Current}")).Body).TryGetProperty("schema", out _);
        Assert.Equal((true, false), (await GetsSchema("node-0"), await GetsSchema("node-2")));
        federation.Ask("stop", "--yes");
        federation.Await("long", "stopped");
        Stop(seed);
        federation.Seed();

        foreach (string path in (string[])[AdminPaths.Model("long"), AdminPaths.Schema("long"),
            $"/v1/blobs/{Text(federation.Rounds("long")[^1], "model")}"])
        {
            Assert.Equal((path, 200, 403), (path, (await Get("node-0", path)).Status, (await Get("node-2", path)).Status));
        }
    }

    [Fact]
    public void Deleted_runs_lose_their_models_and_results_and_the_store_still_verifies()
    {
        using var federation = new StandingCluster(2);
        Site seed = federation.Seed();
        _ = (federation.Node(0), federation.Node(1));
        _ = (federation.Run("a", Training), federation.Run("twin", Training), federation.Run("study", Glm));
        int Export(string run) =>
            federation.Try("model", "export", "--run", run, "--to", federation.PathOf($"{run}.safetensors")).Code;
        string[] digests = [.. ((string[])["a", "study"]).Select(run => Text(federation.Rounds(run)[^1], "model"))];

        Assert.Equal(2, federation.Try("runs", "delete", "a").Code);
        federation.Ask("runs", "delete", "a", "--yes");
        Assert.Equal((3, 0), (Export("a"), Export("twin")));

        Stop(seed);
        seed = federation.Seed("seed-node.retention=1 s");
        seed.Until("run-deleted", line => Text(line, "run") == "study");
        Assert.Contains("were deleted", federation.Try("results", "--run", "study").Errors, StringComparison.Ordinal);
        Assert.Equal(["a finished", "twin finished", "study finished"], federation.Listed());
        Stop(seed);
        OperatorCommand.Run("verify", "--store", federation.Cluster.Store);
        using Storage.FederationStore store = federation.Cluster.OpenStore();
        Assert.Empty(store.ListBlobs().Select(blob => $"{blob}").Intersect(digests));
    }

    [Fact]
    public void A_run_whose_rounds_keep_failing_lets_others_pass_and_ends_if_the_sites_refuse_its_tasks()
    {
        using var federation = new StandingCluster(2);
        federation.Seed();
        const string Policy = "node.policy { runs = [\"*\"], models = [3], metrics = [examples, columns, column-sums] }";
        _ = (federation.Node(0, Policy), federation.Node(1, Policy));

        federation.Start("diverging", $"{Diverging}, run.attempts-max = 100");
        federation.Run("sound", Training);
        federation.Run("large", $"{Training}, model.kind = mlp, run.attempts-max = 100", "declined");

        Assert.Equal("""{"reason":"sites","parties":["node-0","node-1"]}""", Text(federation.Await("diverging", "waiting"), "waitsFor"));
    }

    [Fact]
    public void A_run_with_a_damaged_round_record_fails_alone()
    {
        using var federation = new StandingCluster(2);
        (Site seed, _, _) = (federation.Seed(), federation.Node(0), federation.Node(1));
        federation.Start("damaged", $"{Training}, run.rounds = 100000");
        Until("a round", () => federation.Rounds("damaged").Length > 0);
        Stop(seed);
        federation.ChangeStore("update rounds set record = x'7b' where run_id = 'damaged'");

        seed = federation.Seed();

        federation.Await("damaged", "failed");
        federation.Run("next", Glm);
        Assert.False(seed.HasSaid("stepped-down"));
    }

    [Fact]
    public void The_manuals_backup_restores_a_seed_node_and_a_site_and_a_store_without_records_is_migrated()
    {
        using var federation = new StandingCluster(2);
        (Site seed, Site site, _) = (federation.Seed(), federation.Node(0, Manual), federation.Node(1));
        foreach ((string run, string settings, string outcome) in ((string, string, string)[])[("broken", Diverging, "failed"),
            ("study", Glm, "finished")])
        {
            federation.Start(run, settings);
            federation.Decide(0, "approve", run);
            federation.Await(run, outcome);
        }

        string result = Text(federation.Ask("results", "--run", "study"), "result");
        federation.Start("open", $"{Training}, run {{ rounds = 100000, members-min = 2 }}");
        federation.Decide(0, "approve", "open");
        Until("a round", () => federation.Rounds("open").Length > 0);
        Stop(site);
        Stop(seed);

        string[] recipe = [.. File.ReadLines(Path.Combine(Cluster.Root, "docs", "guides", "operations.md"))
            .Where(line => line.StartsWith("tar ", StringComparison.Ordinal))];
        foreach (string kit in (string[])["seed-1", "node-0"])
        {
            string script = $"set -e; cd '{federation.PathOf("")}'\n{recipe[0]}\nrm -r kits/NAME\n{recipe[1]}".Replace(
                "NAME", kit, StringComparison.Ordinal);
            using var shell = System.Diagnostics.Process.Start("bash", ["-c", script]);
            shell.WaitForExit();
            Assert.Equal(0, shell.ExitCode);
        }

        // Earlier releases wrote the same store without these tables.
        federation.ChangeStore("drop table run_records; drop table run_blobs; drop table site_facts");

        OperatorCommand.Run("verify", "--store", federation.Cluster.Store);
        seed = federation.Seed();
        federation.Node(0, Manual);
        Assert.True(seed.UntilRound(1).GetProperty("round").GetInt32() > 1);
        federation.Await("open", "running");
        Assert.Equal(["broken failed", "study finished", "open running"], federation.Listed());
        Assert.Equal(result, Text(federation.Ask("results", "--run", "study"), "result"));
    }
}
