using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Declarations;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using FedActors.Simulation.Scenarios;

namespace FedActors.Simulation.Tests.Scenarios;

/// <summary>Tests the warnings about settings that have no effect in their context.</summary>
public sealed class SettingWarningTests : IDisposable
{
    private const string Node = "node.seeds = [\"https://seed.example\"]", Table = "data { source = csv, csv { file = a.csv, label = y } }";

    private readonly TemporaryDirectory _directory = new();

    public static TheoryData<string> Scenarios { get; } = new(
        Directory.GetFiles(Path.Combine(TestWorld.Root, "hocon", "scenarios"), "*.conf").Select(file => Path.GetRelativePath(TestWorld.Root, file))
            .Concat(["hocon/reference.conf", "hocon/simulation.conf"]));

    public void Dispose() => _directory.Dispose();

    [Theory]
    [MemberData(nameof(Scenarios))]
    public void A_shipped_scenario_gets_no_warning(string file)
    {
        string path = Path.Combine(TestWorld.Root, file);
        Assert.Empty(ScenarioTable.Find(path, new())?.Ineffective(path, new()) ?? Scenario.Ineffective(path, new()));
    }

    [Theory]
    [InlineData("hocon/trial.conf")]
    [InlineData("hocon/heterogeneous.conf")]
    [InlineData("hocon/reference.conf")]
    [InlineData("hocon/scenarios/quickstart.conf")]
    [InlineData("samples/Banks/run.conf")]
    [InlineData("samples/Hospitals/run.conf")]
    public void Kits_that_include_a_shipped_run_get_no_warning(string file)
    {
        string include = $"include required(\"{Path.Combine(TestWorld.Root, file).Replace('\\', '/')}\")";
        Assert.Empty(TabularSettings.Reader.ReadSeed(Load($"{include}\nseed-node.kit = \".\"")).Ineffective);
        Assert.Empty(TabularSettings.Reader.ReadNode(Load($"{include}\n{Node}"), hasTrainer: true).Ineffective);
    }

    [Fact]
    public void A_warning_names_file_line_setting_and_the_place_where_it_belongs()
    {
        IneffectiveSetting warning = Assert.Single(TabularSettings.Reader.ReadNode(Load($"{Node}\n{Table}\ntraining.epochs = 1")).Ineffective);
        Assert.Equal(
            $"{Path.Combine(_directory.Path, "own.conf")}:3:19: training.epochs has no effect in a node's file: "
            + "it belongs in the run file, which is read by a seed node or by fedactors start, run or simulate.",
            $"{warning}");
    }

    [Fact]
    public void A_node_is_warned_of_a_file_that_it_includes_and_that_is_no_run()
    {
        Load($"{Table}\ntraining.learning-rate = 0.5", "data.conf");
        Assert.Equal("training.learning-rate", Assert.Single(TabularSettings.Reader.ReadNode(Load($"include \"data.conf\"\n{Node}")).Ineffective).Path);
    }

    [Fact]
    public void A_seed_is_warned_of_the_settings_for_tables_that_do_not_reach_the_sites()
    {
        Load("name = study\ndata { source = declared, csv { file = b.csv, ignored = [x], label = y, test-share = 0.3, missing-values = drop } }", "run.conf");
        IReadOnlyList<IneffectiveSetting> warnings = TabularSettings.Reader.ReadSeed(Load("include \"run.conf\"\nseed-node.kit = \".\"")).Ineffective;
        Assert.Equal(["data.csv.file", "data.csv.missing-values"], warnings.Select(warning => warning.Path));
        Assert.EndsWith("A run selects a site's table with data.set.", warnings[0].Problem);
    }

    [Theory]
    [InlineData("data.source = none, model { kind = nvflare, class = Net }", "model.class", "take the initial model")]
    [InlineData("data.source = declared, model { kind = python, code = any }", "model.code", "model.script or model.assembly")]
    [InlineData("privacy { epsilon = 1, mechanism = none }", "privacy.epsilon", "only with privacy.mechanism")]
    [InlineData("export.tensorboard = here", "export.tensorboard", "a seed node's file")]
    [InlineData("faults.vanish.probability = 0.5", "faults", "fedactors simulate")]
    [InlineData("model.settings.gamma = 2", "model.settings", "model.kind = python")]
    public void A_started_run_is_warned(string file, string setting, string advice)
    {
        ConfigSection root = Load(file);
        IneffectiveSetting warning = Assert.Single(IneffectiveSettings.In(SettingPlace.Start, root, TabularSettings.Reader.ReadAlone(root)));
        Assert.Equal(setting, warning.Path);
        Assert.Contains(advice, warning.Problem);
    }

    [Theory]
    [InlineData($"{Table}, data.set = heart", "data.set", "a seed node's file")]
    [InlineData($"{Table}, data.sql.connection = x", "data.sql.connection", "data.source = sql")]
    [InlineData("node.data-sets.heart { source = csv, csv.file = a.csv, pictures.grey = true }", "node.data-sets.heart.pictures.grey", "data.source = pictures")]
    [InlineData($"{Table}, seed-node.listen = \"0.0.0.0:1\"", "seed-node", "a seed node's file")]
    public void A_setting_that_no_earlier_release_accepted_is_refused(string file, string setting, string advice)
    {
        HoconException refusal = Assert.Throws<HoconException>(() => TabularSettings.Reader.ReadNode(Load($"{Node}\n{file}")));
        Assert.Equal(setting, refusal.Path);
        Assert.Contains(advice, refusal.Problem);
    }

    [Fact]
    public void The_policy_of_a_site_is_refused_in_the_file_of_a_run() => Assert.Contains(
        "belongs in a node's file", Assert.Throws<HoconException>(() => TabularSettings.Reader.ReadSeed(Load("node.policy.cell-min = 10"))).Problem);

    [Fact]
    public void A_table_of_runs_is_warned_only_of_what_none_of_them_uses()
    {
        Load("""
            strategy { fedprox.mu = 0.5, fedavgm.beta = 0.5 }
            table { rows { setting = strategy.name, values = [fedavg, fedprox] }, columns { setting = seed, values = ["1", "2"] } }
            """);
        string path = Path.Combine(_directory.Path, "own.conf");
        Assert.Equal("strategy.fedavgm.beta", Assert.Single(ScenarioTable.Find(path, new())!.Ineffective(path, new())).Path);
    }

    private ConfigSection Load(string text, string name = "own.conf")
    {
        string path = Path.Combine(_directory.Path, name);
        File.WriteAllText(path, text);
        return ConfigurationLoader.Load(path, []);
    }
}
