using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using FedActors.Sites.Records;

namespace FedActors.Federation.Tests.Configuration;

public sealed class DataSetSettingsTests
{
    [Fact]
    public void A_node_without_a_policy_has_a_threshold_of_five() =>
        Assert.Equal(new DataSetRules { CellMin = 5, Approval = ApprovalMode.Automatic }, Read("").Rules);

    [Fact]
    public void Threshold_and_approval_alone_do_not_turn_on_an_empty_allow_list()
    {
        Assert.Equal(new DataSetRules { CellMin = 10, Approval = ApprovalMode.Manual }, Read("node.policy { cell-min = 10, approval = manual }").Rules);
        Assert.Empty(Read("node.policy { cell-min = 10, cohort-min = 3 }").Rules.Policy!.Runs);
    }

    [Fact]
    public void A_data_set_overrides_the_nodes_rules_and_has_its_own_ledgers()
    {
        NodeOptions node = Read("""
            node.policy { runs = ["a*"], cell-min = 7 }
            node.data-sets {
              Cardiology { source = csv, csv.file = heart.csv, policy { approval = manual, cohort-min = 3 } }
              billing { source = csv, csv.file = bills.csv }
            }
            """);
        (NodeOptions heart, NodeOptions bills) = (node.WithDataSet("cardiology")!, node.WithDataSet("billing")!);
        Assert.Equal(("heart.csv", 7, ApprovalMode.Manual, 3, "a*"), (heart.Federation.Data.Csv.File, heart.Rules.CellMin, heart.Rules.Approval, heart.Rules.Policy!.CohortMin, heart.Rules.Policy.Runs.Single()));
        Assert.Equal((ApprovalMode.Automatic, 1), (bills.Rules.Approval, bills.Rules.Policy!.CohortMin));
        Assert.Equal(3, new[] { node.State, heart.State, bills.State }.Distinct().Count());
        Assert.Null(node.WithDataSet("oncology"));
        Assert.Null(node.WithDataSet(null));
    }

    [Theory]
    [InlineData("\"../x\" { source = csv, csv.file = a.csv }", "found the name")]
    [InlineData("default { source = csv, csv.file = a.csv }", "found the name")]
    [InlineData("a { csv.file = a.csv }", "node.data-sets.a.source")]
    [InlineData("a { source = blobs }", "this site's own")]
    [InlineData("a { source = csv, csv.file = a.csv, policy.aproval = manual }", "did you mean 'approval'")]
    public void A_wrong_data_set_is_refused(string set, string expected) =>
        Assert.Contains(expected, Assert.Throws<HoconException>(() => Read($"node.data-sets {{ {set} }}")).Message, StringComparison.Ordinal);

    private static NodeOptions Read(string text) =>
        TabularSettings.Reader.ReadNode(new ConfigSection(HoconDocument.ParseText($"node.seeds = [\"https://seed:7443\"]\n{text}", "node.conf")));
}
