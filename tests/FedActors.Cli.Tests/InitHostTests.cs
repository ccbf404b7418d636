using FedActors.Cli.Failures;
using FedActors.Cli.Local;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core;
using FedActors.Runs.Jobs;
using FedActors.Runs.Tabular;

namespace FedActors.Cli.Tests;

/// <summary>What <c>init --host</c> writes, and the runs that options describe for sites on other machines.</summary>
public sealed class InitHostTests : IDisposable
{
    private readonly WorkDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("Seed.Test", null, "seed.test https://seed.test:7443 0.0.0.0:7443")]
    [InlineData("seed.test", 8000, "seed.test https://seed.test:8000 0.0.0.0:8000")]
    [InlineData("seed.test:443", null, "seed.test https://seed.test 0.0.0.0:443")]
    [InlineData("seed.test:443", 8000, "seed.test https://seed.test 0.0.0.0:8000")]
    [InlineData("192.0.2.5:8000", null, "192.0.2.5 https://192.0.2.5:8000 0.0.0.0:8000")]
    [InlineData("2001:db8::5", null, "2001:db8::5 https://[2001:db8::5]:7443 [::]:7443")]
    [InlineData("[::1]:8000", null, "::1 https://[::1]:8000 [::1]:8000")]
    [InlineData("localhost", null, "localhost https://localhost:7443 127.0.0.1:7443")]
    [InlineData("wss://seed.test", null, "seed.test wss://seed.test 0.0.0.0:7443")]
    [InlineData("wss://seed.test:8443/fed", 8000, "seed.test wss://seed.test:8443/fed 0.0.0.0:8000")]
    public void The_host_gives_the_certified_name_and_the_published_and_listening_addresses(string text, int? port, string all)
    {
        var host = InitHost.Parse(text, port);
        Assert.Equal(all, $"{host.Name} {host.Address} {host.Listen}");
    }

    [Fact]
    public void An_address_that_nobody_can_connect_to_is_refused() => Assert.All(
        ["", "a b", "*.test", "0.0.0.0", "::", "192.0.2.300", "a:", "a:0", "a:70000", "a/b", "http://a", "me@a"],
        text => Assert.Throws<UsageException>(() => InitHost.Parse(text, null)));

    [Theory]
    [InlineData("a=.", "its own data")]
    [InlineData("--set node.policy.permissions=[expressions]", "join --set")]
    [InlineData("--set run.rounds=3", "no effect without a run")]
    [InlineData("--label y --no-run", "no effect")]
    [InlineData("--set seed-node.no-such-setting=1", "no-such-setting")]
    public void A_mistake_is_named_and_nothing_is_written(string arguments, string expected)
    {
        CliOutcome outcome = Init(arguments);

        Assert.Equal(ExitCode.Usage, outcome.Code);
        Assert.Contains(expected, outcome.Errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_directory["group"]));
    }

    [Fact]
    public void The_seed_nodes_kit_stands_alone_without_the_root_key_and_nothing_is_decided_for_a_site()
    {
        Assert.Contains("unmasked-histograms", Init("a b --label y --model trees").Output, StringComparison.Ordinal);

        Assert.Equal(["operator", "seed-1"], Directory.GetDirectories(_directory["group/kits"]).Select(Path.GetFileName).Order());
        string kits = string.Concat(
            Directory.GetFiles(_directory["group/kits"], "*", SearchOption.AllDirectories).Select(File.ReadAllText));
        Assert.All([File.ReadAllLines(_directory["group/ca/ca.key"])[1], "node.policy", "own-files", "include "],
            text => Assert.DoesNotContain(text, kits, StringComparison.Ordinal));
        Assert.Contains("model.kind = trees", kits, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, "seed=1", 2, 2)]
    [InlineData(2, "seed=1", 2, 2)]
    [InlineData(10, "seed=1", 10, 6)]
    [InlineData(1, "run.members-min=1", 1, 1)]
    [InlineData(2, "run.members-min=5", 5, 3)]
    [InlineData(2, "run.uploads-min=1", 2, 1)]
    public void A_run_begins_with_all_sites_and_no_site_trains_alone_unless_told_to(int known, string set, int first, int quorum)
    {
        string[] settings = new RemoteRun(TabularSettings.Reader, ["model.kind=mlp", "data.label=y", set]).Complete("first", known);
        FederationOptions run = TabularSettings.Reader.ReadAlone(RemoteRun.Parse(settings));

        Assert.Equal(
            (first, quorum, true, true), (run.Run.FirstMembers, run.Run.UploadsMin, run.Run.SelectsAll, run.IsAutomatic));
        Assert.Equal(quorum > 1, run.Run.Encryption is not null);
        Assert.Contains("run.deadline=auto", settings);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void Trees_ask_for_a_permission_only_without_masks(int sites, bool asks)
    {
        string[] settings = new RemoteRun(TabularSettings.Reader, ["model.kind=trees", "data.label=y"]).Complete("first", sites);

        Assert.True(TabularSettings.Reader.ReadAlone(RemoteRun.Parse(settings)).IsAutomatic);
        Assert.Equal(asks, PermissionNotice.DescribeRun(TabularSettings.Reader.ReadAlone(RemoteRun.Parse(settings)), sites).Any());
        Assert.Equal(
            asks, PermissionNotice.DescribeSite(default, sites).Any(line => line.Contains("trees", StringComparison.Ordinal)));
    }

    private CliOutcome Init(string arguments) =>
        CliProcess.Run(_directory.Path, ["init", "--to", "group", "--host", "seed.test", .. arguments.Split(' ')]);
}
