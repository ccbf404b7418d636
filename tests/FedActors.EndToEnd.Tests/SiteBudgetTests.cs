using System.Text.Json;
using FedActors.Core.Policy;
using static FedActors.EndToEnd.Tests.StandingCluster;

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
        Assert.Equal("bounded", Text(OperatorCommand.Ask(command).GetProperty("person"), "bound"));
    }

    [Fact]
    public void One_command_accounts_for_an_exact_run_a_private_model_DP_SGD_and_another_column_of_people()
    {
        using var clinic = new StandingCluster(sites: 2);
        string[] rows = File.ReadAllLines(clinic.PathOf("0.csv"));
        File.WriteAllLines(clinic.PathOf("0.csv"), rows.Select((row, i) => i == 0 ? $"{row},patient" : $"{row},p{i % 40}"));
        clinic.Seed();
        Site[] nodes = [clinic.Node(0), clinic.Node(1)];
        clinic.Run("exact", Glm);
        Array.ForEach(nodes, Stop);
        string[] rules = ["node.example-privacy.epsilon-max=9", "node.policy.count-offer=1"];
        clinic.Node(0, rules);
        clinic.Node(1, rules);
        clinic.Run("model", """
            model { kind = trees, trees.count = 3 }, data.label = died
            person-privacy { epsilon = 1, bounds.age = [30, 90], levels.died = [no, yes] }
            """);
        clinic.Run("rows", $$"""
            {{Training}}, data.test-share = 0, run.uploads-min = 2
            training { epochs = 1, batch-size = 12, example-privacy.noise-multiplier = 3 }
            data.schema { label = died, classes = [no, yes], columns = [{ name = age, kind = number }] }
            """);

        JsonElement account = OperatorCommand.Ask(
            "site", "budget", "--kit", clinic.Cluster.KitOf("node-0"), "--set", "data.source=csv",
            "--set", $"data.csv.file=\"{clinic.PathOf("0.csv")}\"", "--set", "data.csv.group=patient");

        Assert.Equal(
            ["exact none", "model row", "rows row"],
            account.GetProperty("disclosures").EnumerateArray().Select(each => $"{Text(each, "run")} {Text(each, "noise")}"));
        Assert.Equal("unbounded", Text(account.GetProperty("person"), "bound"));

        // The tight epsilon is from dp_accounting's PldAccountant, for the charges that this command lists.
        const double Tight = 4.3388;
        Assert.InRange(account.GetProperty("person").GetProperty("noisyEpsilon").GetDouble(), Tight, 1.1 * Tight);
        clinic.Ask("model", "export", "--run", "rows", "--to", clinic.PathOf("rows.safetensors"));
        Assert.Contains(
            "privacy: Each site trained with DP-SGD", OperatorCommand.Run("model", "show", clinic.PathOf("rows.safetensors")));
    }
}
