using System.Security.Cryptography;
using FedActors.Core.Projects;
using FedActors.Network.Admin;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Network.Tabular;
using static FedActors.EndToEnd.Tests.OperatorCommand;
using static FedActors.EndToEnd.Tests.StandingCluster;

namespace FedActors.EndToEnd.Tests;

/// <summary>Researchers, an auditor and stewards use their own kits on one cluster.</summary>
public sealed class PeopleClusterTests : IDisposable
{
    private readonly StandingCluster _federation = new(3);

    private Cluster Cluster => _federation.Cluster;

    public void Dispose() => _federation.Dispose();

    [Fact]
    public async Task Two_researchers_see_only_their_own_work_and_the_auditor_reads_who_did_what()
    {
        Site seed = _federation.Seed();
        Array.ForEach([0, 1, 2], site => _federation.Node(site, Cluster.Paced));
        string anna = Cluster.Person(PeerRole.Researcher, "anna"), bruno = Cluster.Person(PeerRole.Researcher, "bruno");
        string ida = Cluster.Person(PeerRole.Auditor, "ida"), csv = _federation.PathOf("audit.csv");
        await Save(Heart(anna) with { IsOptional = true });
        Start(anna, $"name = annas-study, project = heart, {Glm}", "--wait");
        Start(anna, $"name = annas-model, project = heart, {Training}", "--wait");
        Assert.Contains("no run is active", Run("status", "--kit", bruno), StringComparison.Ordinal);
        Assert.All(Ask("members", "--kit", bruno).GetProperty("members").EnumerateArray(),
            site => Assert.Equal("", Text(site, "counted") + Text(site, "examples")));
        Start(bruno, $"name = brunos-study, {Glm}", "--wait");
        Start(bruno, $"name = brunos-model, {Training}, run.members-min = 9");

        Assert.Equal("annas-study", Text(Ask("results", "--kit", anna), "run"));
        Assert.Equal("annas-model", Text(Ask("status", "--kit", anna).GetProperty("run"), "runId"));
        Assert.Contains("heart", Run("runs", "--project", "heart", "--kit", anna), StringComparison.Ordinal);
        Run("model", "export", "--to", _federation.PathOf("model.safetensors"), "--kit", anna);
        string page = (await Get(anna, AdminPaths.PageData)).Body;
        Assert.Contains("\"run\":{\"runId\":\"annas-model\"", page, StringComparison.Ordinal);
        Assert.DoesNotContain(
            "bruno", $"{page}{Ask("runs", "--kit", anna)}{Ask("status", "--kit", anna)}", StringComparison.Ordinal);
        Assert.All([anna, ida], kit => Assert.NotEqual(0, Try("stop", "--run", "brunos-model", "--yes", "--kit", kit).Code));
        Run("stop", "--yes", "--kit", bruno);
        _federation.Await("brunos-model", "stopped");

        Assert.NotEqual(0, Try("audit", "--kit", anna).Code);
        Run("audit", "--project", "heart", "--csv", csv, "--kit", ida);
        string[] expected =
        [
            "request,project,.*,olga", "request,run,annas-study,.*died ~ age.*,anna", "run,annas-study,,,accepted,.*,node-2",
            "end,annas-model,,3,finished", "release,result,annas-study,.*,anna", "release,model,annas-model,.*,anna",
        ];
        Assert.All(expected, line => Assert.Matches(line, File.ReadAllText(csv)));
        Assert.DoesNotContain("bruno", File.ReadAllText(csv), StringComparison.Ordinal);
        Run("audit", "--csv", csv, "--kit", ida);
        Assert.Matches("command,brunos-model,.*stop.*,bruno", File.ReadAllText(csv));
        Run("verify", "--site", Cluster.KitOf("node-0"));

        Stop(seed);
        Run("verify", "--store", Cluster.Store);
        _federation.ChangeStore("update documents set body = replace(body, 'bruno', 'carla') where kind = 'audit'");
        Assert.NotEqual(0, Try("verify", "--store", Cluster.Store).Code);

        // Earlier releases' stores lack the table.
        _federation.ChangeStore("drop table documents");
        Run("verify", "--store", Cluster.Store);
    }

    [Fact]
    public async Task Only_sites_that_accepted_get_the_outputs_of_a_binding_project_also_after_a_restart()
    {
        Site seed = _federation.Seed();
        Array.ForEach([0, 1, 2], site => _federation.Node(site, Cluster.Paced));
        string anna = Cluster.Person(PeerRole.Researcher, "anna");
        await Save(Heart(anna));
        Start(anna, $"name = study, project = heart, {Glm}");
        Array.ForEach([0, 1, 2], Approve);
        _federation.Await("study", "finished");
        Start(anna, $"name = model, project = heart, {Training}, run.rounds = 100000");
        Until("a round", () => _federation.Rounds("model").Length > 0);

        // A newcomer gets the schema only after it has accepted, and can then join.
        string late = Cluster.KitOf(_federation.Node(3, $"data.csv.file=\"{_federation.PathOf("0.csv")}\"").Name);
        Approve(3);
        Until("the newcomer", () => Text(_federation.Status("model"), "members") == "4");
        Run("site", "withdraw", "heart", "--kit", Cluster.KitOf("node-1"));
        Until("the withdrawal", () => Text(_federation.Status("model"), "members") == "3");
        Run("stop", "--yes", "--kit", anna);
        _federation.Await("model", "stopped");
        string absent = Cluster.KitOf(_federation.Node(4, $"data.csv.file=\"{_federation.PathOf("1.csv")}\"").Name);
        Assert.Equal(403, (await Get(absent, AdminPaths.Model("model"))).Status);
        Stop(seed);
        _federation.Seed();

        Assert.Equal(200, (await Get(late, AdminPaths.Model("model"))).Status);
        Assert.Equal(403, (await Get(absent, AdminPaths.Model("model"))).Status);
        Run("results", "--run", "study", "--kit", Cluster.KitOf("node-0"));
        Assert.Contains("has not approved", Try("results", "--run", "study", "--kit", late).Errors, StringComparison.Ordinal);
        await Save(Heart(anna) with { SharesResults = true });
        Run("results", "--run", "study", "--kit", late);

        File.WriteAllText(_federation.PathOf("vague.conf"), $"name = vague, {Glm}");
        Assert.Contains("heart or none", Try("start", _federation.PathOf("vague.conf"), "--kit", anna).Errors,
            StringComparison.Ordinal);
    }

    private static Project Heart(string kit)
    {
        byte[] key = SHA256.HashData(SiteKit.Load(kit).Certificate.PublicKey.ExportSubjectPublicKeyInfo());
        return new("heart", "a purpose", [new("anna", Convert.ToHexStringLower(key))], new DateOnly(2099, 1, 1));
    }

    /// <summary>Approves the project once the node has fetched it.</summary>
    private void Approve(int site) =>
        Until("the project", () => Try("site", "approve", "heart", "--kit", Cluster.KitOf($"node-{site}")).Code == 0);

    private void Start(string kit, string settings, params string[] options)
    {
        File.WriteAllText(_federation.PathOf("next.conf"), $"data.source = declared, {settings}");
        Run(["start", _federation.PathOf("next.conf"), "--kit", kit, .. options]);
    }

    private async Task Save(Project project)
    {
        using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(Cluster.Operator())));
        await new SeedClient(transport, [Cluster.Address(1)]).SaveProjectAsync(project, TestContext.Current.CancellationToken);
    }

    private async Task<(int Status, string Body)> Get(string kit, string path)
    {
        using var transport = new PeerTransport(new SiteCredentials(SiteKit.Load(kit)));
        SeedAnswer answer = await new SeedClient(transport, [Cluster.Address(1)])
            .PassOnAsync(HttpMethod.Get, path, null, TestContext.Current.CancellationToken);
        return (answer.Status, System.Text.Encoding.UTF8.GetString(answer.Body));
    }
}
