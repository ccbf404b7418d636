using System.Globalization;
using System.Text.Json;
using FedActors.Sites.Records;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests what automatic training lets a site disclose.</summary>
public sealed class AutomaticClusterTests
{
    [Fact]
    public void Validation_losses_pass_approval_policy_threshold_and_log_and_a_masked_one_needs_three_sites()
    {
        using var cluster = new Cluster("""
            name = hospitals
            aggregation.encryption = none
            run { cohort = 4, uploads-min = 4, members-min = 4 }
            training { automatic = true, clip-norm = 10 }
            model { kind = mlp, hidden = [8] }
            data { source = declared, label = outcome, test-share = 0.1 }
            """);
        string files = PatientTables.Write(cluster, 4, (_, patient) =>
            patient.Line("age,ward,pressure,outcome", ',', "yes", "no", "surgery"));
        string[] policies =
        [
            "approval = manual", "cell-min = 5", "cell-min = 60",
            "runs = [hospitals, hidden], metrics = [examples, steps, columns, column-sums]",
        ];
        string kit = cluster.Operator();
        Site seed = cluster.Seed();
        Site[] nodes = [.. policies.Select((policy, site) => cluster.Node(
            site, [.. PatientTables.Data(string.Format(CultureInfo.InvariantCulture, files, site)), $"node.policy={{{policy}}}"]))];
        string Steward(params string[] words) =>
            OperatorCommand.Run(["site", .. words, "--kit", cluster.KitOf("node-0"), "--set", "node.policy.approval=manual"]);
        void Approve(string run)
        {
            nodes[0].Until("decision", line => line.GetProperty("decision").GetString() == "waiting" && $"{line}".Contains(run));
            Assert.Matches(@"validation\s+rows", Steward("pending"));
            Steward("approve", run);
        }

        bool HasDisclosed(int site) => SiteLog.Read(Path.Combine(cluster.KitOf($"node-{site}"), "state"))
            .Any(entry => $"{entry.Values}".Contains("validation-loss"));

        Approve("hospitals");
        seed.Until("run-ended");

        Assert.Contains("the validation loss has stopped falling", OperatorCommand.Run("status", "--kit", kit));
        Assert.Equal([true, true, false, false], Enumerable.Range(0, 4).Select(HasDisclosed));
        Assert.All(nodes[2..], node => Assert.Contains("no validation rows", node.Said("validation")[0].Sentence));

        OperatorCommand.Ask("start", cluster.RunFile, "--kit", kit, "--set", "name=hidden", "--set", "run.rounds=10",
            "--set", "aggregation={ encryption = secagg, dropout-rate = 0, corruption-rate = 0 }");
        Approve("hidden");
        JsonElement summary = OperatorCommand.Ask("results", "--run", "hidden", "--wait", "--kit", kit).GetProperty("summary");
        Assert.Contains("received no validation loss", summary.GetProperty("trainingWarning").GetString());
    }
}
