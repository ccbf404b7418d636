using System.Globalization;
using System.Text.Json;
using FedActors.Cli.Commands;
using FedActors.Cli.Failures;
using FedActors.Configuration.Options;
using FedActors.Core.Records;
using FedActors.Network.Identity;
using FedActors.Sites.Records;
using Shared;

namespace FedActors.Cli.Tests;

/// <summary>Opens the kits, node state, logs, run directories and models that each real release has written.</summary>
public sealed class ReleasedFilesTests
{
    public static TheoryData<string> Releases => [.. ReleasedFiles.All];

    public static TheoryData<string> ReleasesThatPredict => [.. ReleasedFiles.Since("0.2.0")];

    public static TheoryData<string> ReleasesWithApprovals => [.. ReleasedFiles.Since("0.3.0")];

    [Theory]
    [MemberData(nameof(Releases))]
    public void Kits_load_and_were_valid_when_they_were_recorded(string release)
    {
        using var files = new ReleasedFiles(release);
        (string Name, PeerRole Role)[] members =
            [("seed", PeerRole.Seed), ("olga", PeerRole.Operator), ("anna", PeerRole.Node), ("ben", PeerRole.Node)];

        foreach ((string name, PeerRole role) in members)
        {
            SiteKit kit = SiteKit.Load(files[$"kits/{name}"]);
            Assert.Equal((name, role, "hospitals"), (kit.Identity.Name, kit.Identity.Role, kit.Identity.Federation));
            Assert.Null(kit.Validate(files.RecordedAt));
        }

        NodeOptions node = ReadSite(files).ReadNode();
        Assert.StartsWith("https://localhost:", Assert.Single(node.Seeds), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void A_nodes_receipts_verify(string release)
    {
        using var files = new ReleasedFiles(release);
        var checks = ReceiptChecks.Against(files[$"kits/anna/{TrustAnchors.RootsFile}"]);

        string[] receipts = Directory.GetFiles(ReadSite(files).State, "round-*.json", SearchOption.AllDirectories);

        Assert.NotEmpty(receipts);
        Assert.All(receipts, file => Assert.All(
            checks.Check(ReceiptJson.ReadCountersigned(File.ReadAllBytes(file), file), null),
            finding => Assert.True(finding.Holds, finding.Sentence)));
    }

    [Theory]
    [MemberData(nameof(ReleasesWithApprovals))]
    public void A_sites_approval_stands_and_its_log_verifies(string release)
    {
        using var files = new ReleasedFiles(release);
        SiteRecords site = ReadSite(files);

        RequestStatus request = site.Requests().Last(each => each.IsCurrent);
        SiteLogEntry[] log = [.. SiteLog.Read(site.State)];

        Assert.Equal((ReleasedFiles.Run, true, "steward"), (request.Run, request.IsApproved, request.Decision?.By));
        Assert.Empty(LogCheck.Of(site, noted: null).Damage);
        Assert.Contains(log, entry => entry is { Event: SiteLogEvent.Release, Run: ReleasedFiles.Run });
        Assert.Contains(log, entry => entry.By == "steward");
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public void A_run_directory_verifies_and_its_model_opens(string release)
    {
        using var files = new ReleasedFiles(release);

        JsonElement audit = JsonElement.Parse(Run(files, "verify --store sqlite:runs/network --json"));

        Assert.Equal((true, 3), (audit.GetProperty("sound").GetBoolean(), audit.GetProperty("rounds").GetInt32()));
        Assert.Contains("weight", Run(files, "model show runs/network/model.safetensors"), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(ReleasesThatPredict))]
    public void Models_predict_what_their_release_predicted(string release)
    {
        using var files = new ReleasedFiles(release);
        string[] recorded = Directory.GetFiles(files["predictions"]);
        Assert.NotEmpty(recorded);

        foreach (string file in recorded)
        {
            string model = Path.GetFileNameWithoutExtension(file);
            Run(files, $"predict --model runs/{model}/model.safetensors --data anna.csv --to {model}.csv");
            (string[] expected, string[] actual) = (File.ReadAllLines(file), File.ReadAllLines(files[$"{model}.csv"]));
            Assert.Equal((201, 201), (expected.Length, actual.Length));
            Assert.All(expected.Zip(actual), rows => AssertSameCells(rows.First.Split(','), rows.Second.Split(',')));
        }
    }

    /// <summary>A network's last digits depend on the processor.</summary>
    private static void AssertSameCells(string[] expected, string[] actual)
    {
        Assert.Equal(expected.Length, actual.Length);
        foreach ((string recorded, string found) in expected.Zip(actual).Where(cells => cells.First != cells.Second))
        {
            Assert.Equal(
                double.Parse(recorded, CultureInfo.InvariantCulture), double.Parse(found, CultureInfo.InvariantCulture), 1e-5);
        }
    }

    private static SiteRecords ReadSite(ReleasedFiles files) => SiteRecords.Read(files["kits/anna/node.conf"], []);

    private static string Run(ReleasedFiles files, string command)
    {
        CliOutcome outcome = CliProcess.Run(files.Path, command.Split(' '));
        Assert.True(outcome.Code == ExitCode.Done, $"{command}: {outcome}");
        return outcome.Output;
    }
}
