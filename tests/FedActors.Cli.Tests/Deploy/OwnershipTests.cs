using System.Diagnostics;
using FedActors.Cli.Failures;
using FedActors.Network.Identity;
using FedActors.Storage;
using FedActors.Storage.Opening;
using Shared;

namespace FedActors.Cli.Tests.Deploy;

/// <summary>Runs commands as root on files that belong to a service's user, as under deploy/systemd.</summary>
public sealed class OwnershipTests : IDisposable
{
    private readonly TestFederation _federation = new();

    public OwnershipTests() =>
        Assert.SkipUnless(OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess, "These tests need root on Linux.");

    public void Dispose() => _federation.Dispose();

    [Theory]
    [InlineData("NODE", "site approve ageing --kit NODE")]
    [InlineData("NODE", "site pending --config NODE/node.conf")]
    [InlineData("NODE", "project list --kit NODE --seed https://127.0.0.1:1")]
    [InlineData("NODE", "node --kit NODE --seed https://127.0.0.1:1")]
    [InlineData("NODE", "provision renew --ca CA --name anna --to NODE")]
    [InlineData("NODE/site.key", "provision renew --ca CA --name anna --to NODE")]
    [InlineData("NODE/state", "site log --kit NODE")]
    [InlineData("NODE/state", "node --kit NODE --seed https://127.0.0.1:1")]
    [InlineData("SEED", "seed --kit SEED --listen 127.0.0.1:0")]
    [InlineData("SEED/store", "verify --store sqlite:SEED/store")]
    [InlineData("CA", "provision issue --ca CA --role operator --name olga --to olga")]
    [InlineData("empty", "provision request --name ben --to empty")]
    public void Root_is_told_whom_to_run_as_and_changes_nothing(string owned, string command)
    {
        (string node, string seed) = (_federation.Node("anna"), _federation.Seed());
        string Named(string text) =>
            text == "CA" ? _federation.Authority.Directory : text.Replace("SEED", seed).Replace("NODE", node);
        File.AppendAllText(Path.Combine(node, "node.conf"), "\ndata { source = csv, csv.file = \"patients.csv\" }\n");
        StoreFactory.Open(new StoreAddress.Sqlite(Path.Combine(seed, "store"))).Dispose();
        string path = Path.Combine(_federation.Path, Named(owned));
        if (!Path.Exists(path))
        {
            Directory.CreateDirectory(path);
        }

        GiveAway("-R", path);
        string[] before = Contents(path);

        CliOutcome outcome = CliProcess.Run(_federation.Path, [.. command.Split(' ').Select(Named)]);

        Assert.Contains("`sudo -u nobody`", outcome.Errors, StringComparison.Ordinal);
        Assert.Equal(ExitCode.BadInput, outcome.Code);
        Assert.Equal(before, Contents(path));
    }

    [Fact]
    public void Root_reads_another_users_kit_and_keeps_its_updates_in_memory()
    {
        string kit = _federation.Operator();
        _federation.Node("anna");
        _federation.Revoke("anna");
        GiveAway("-R", kit);
        string[] before = Contents(kit);
        var updater = new KitUpdater(SiteKit.Load(kit), TimeProvider.System, (_, _) => { });

        updater.InstallLists("the test", File.ReadAllText(Path.Combine(_federation.Authority.Directory, "revoked.crl")));

        Assert.Equal(2, updater.Kit.Anchors.Bundle.Number);
        Assert.Equal(before, Contents(kit));
    }

    [Fact]
    public void Root_does_not_follow_another_users_link_into_its_own_directory()
    {
        string target = Directory.CreateDirectory(Path.Combine(_federation.Path, "roots-own")).FullName;
        string link = Directory.CreateSymbolicLink(Path.Combine(_federation.Path, "kit"), target).FullName;
        GiveAway("-h", link);

        CliOutcome outcome = CliProcess.Run(_federation.Path, "provision", "request", "--name", "ben", "--to", "kit/");

        Assert.Contains("`sudo -u nobody`", outcome.Errors, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFileSystemEntries(target));
    }

    private static string[] Contents(string path) =>
    [
        .. (File.Exists(path) ? [path] : Directory.GetFileSystemEntries(path, "*", SearchOption.AllDirectories))
            .Select(entry => $"{entry} {File.GetLastWriteTimeUtc(entry).Ticks}").Order(),
    ];

    private static void GiveAway(string option, string path)
    {
        using Process chown = Process.Start("chown", [option, "nobody", path]);
        chown.WaitForExit();
        Assert.Equal(0, chown.ExitCode);
    }
}
