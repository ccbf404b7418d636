using System.Net;
using System.Net.Sockets;
using FedActors.Analyses.Primitive;
using FedActors.Cli.Failures;
using FedActors.Cli.Local;
using FedActors.Cli.Processes;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Core.Rounds;
using FedActors.Data.Partitions;
using FedActors.Learning.Predictions;
using FedActors.Runs.Jobs;
using FedActors.Runs.Tabular;
using FedActors.Sites.Records;
using Shared;

namespace FedActors.Cli.Tests;

public sealed class InitCommandTests : IDisposable
{
    private readonly WorkDirectory _directory = new();

    public InitCommandTests()
    {
        foreach ((int site, string file) in ((string[])["a.csv", "b.csv", "it's \"c\" ${x}.csv"]).Index())
        {
            IEnumerable<string> rows = Enumerable.Range(0, 120).Select(row => (Age: 20 + ((row * 7) + site) % 60, Row: row))
                .Select(each => $"{each.Age},{each.Row * 37 % 101}.5,{(each.Age + (each.Row % 9) > 54 ? "ill" : "well")}");
            File.WriteAllLines(_directory[file], rows.Prepend("age,weight,the outcome"));
        }
    }

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("North", "allowed:")]
    [InlineData("a a", "listed twice")]
    [InlineData("operator", "reserved")]
    [InlineData("a.csv", "Write NAME=a.csv")]
    [InlineData("a=nowhere.csv --label age", "does not exist")]
    [InlineData("a=a.csv b=./a.csv --label age", "counted twice")]
    [InlineData("a=a.csv", "--label COLUMN trains a model")]
    [InlineData("a=a.csv --lable age", "unknown option '--lable'")]
    [InlineData("a=a.csv --label height", "height")]
    [InlineData("a=a.csv --label weight", "--regression")]
    [InlineData("a=a.csv --label age --analysis describe", "Specify only one")]
    [InlineData("a=a.csv --model mlp", "--model applies only with --label")]
    [InlineData("a=a.csv --analysis glm --formula weight~age", "needs --family")]
    [InlineData("a=a.csv --analysis glm --family gaussian --formula weight~height", "height")]
    [InlineData("a=a.csv b=b.csv --label age --regression --model trees", "node.policy.permissions=[unmasked-histograms]")]
    [InlineData("a b --set data.centres=5", "--set data.centres=2")]
    [InlineData("a b --set node.no-such-setting=1", "no-such-setting")]
    public void A_mistake_is_named_and_nothing_is_written(string arguments, string expected)
    {
        CliOutcome outcome = Run(["init", "--to", "study", .. arguments.Split(' ')]);

        Assert.NotEqual(ExitCode.Done, outcome.Code);
        Assert.Contains(expected, outcome.Errors, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_directory["study"]));
    }

    [Theory]
    [InlineData("run.rounds=5", "blobs")]
    [InlineData("partition.kind=dirichlet", "blobs")]
    [InlineData("data.synthetic.classes=3", "synthetic")]
    public void Generated_data_follow_the_stated_settings_without_a_warning(string setting, string source)
    {
        CliOutcome init = Run("init", "--to", "trial", "a", "b", "--set", setting);

        Assert.Equal((ExitCode.Done, ""), (init.Code, init.Errors));
        Assert.Contains($"data.source = {source}", File.ReadAllText(_directory["trial/run.conf"]), StringComparison.Ordinal);
    }

    [Fact]
    public void A_directory_with_files_is_left_alone()
    {
        CliOutcome outcome = Run("init", "--to", ".", "north");

        Assert.Equal(ExitCode.Usage, outcome.Code);
        Assert.Equal(3, Directory.GetFileSystemEntries(_directory.Path).Length);
    }

    [Fact]
    public void A_site_without_a_table_is_told_where_to_put_it_and_up_starts_nothing_until_then()
    {
        CliOutcome init =
            Run("init", "--to", "study", "a=a.csv", "b", "--label", "the outcome", "--set", "node.policy.approval=manual");
        CliOutcome up = Run("up", "study");

        Assert.Contains("save it as study/kits/b/data.csv", init.Output, StringComparison.Ordinal);
        Assert.Contains("have approved the project own-files", init.Output, StringComparison.Ordinal);
        Assert.Equal(["approved HoldBack", ""], ((string[])["a", "b"]).Select(site => string.Concat(
            SiteRecords.Read(_directory[$"study/kits/{site}/node.conf"], []).Requests()
                .Select(request => $"{request.State} {request.Project!.CloseQuestions}"))));
        Assert.Contains("site b: the table", up.Errors, StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(_directory["study/logs"], "*.log"));
        Assert.All(new LocalFederation(_directory["study"]).Validate().Nodes,
            node => Assert.Equal((ApprovalMode.Manual, ThresholdScope.AllSites),
                (node.Rules.Approval, node.Rules.CellMinScope)));
    }

    [Fact]
    public void Init_and_up_train_a_model_on_the_sites_tables_after_moving_from_a_port_in_use()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        CliOutcome init = Run(
            "init", "--to", "my study", "north=a.csv", "null=b.csv", "007=it's \"c\" ${x}.csv", "--label", "the outcome",
            "--set", "run.rounds=5", "--port", $"{((IPEndPoint)taken.LocalEndpoint).Port}");
        Assert.True(init.Code == ExitCode.Done, init.Errors);
        Assert.Contains("fedactors up 'my study' --port", Run("up", "my study").Errors, StringComparison.Ordinal);

        CliOutcome up = Run("up", "my study", "--exit-when-run-ends", "--port", $"{FreePorts.Take()}");

        Assert.True(up.Code == ExitCode.Done, up.Output + up.Errors);
        Assert.Contains("5 of 5 rounds committed", up.Output, StringComparison.Ordinal);
        Assert.Contains("3 of 3 sites took part", up.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("Refused", File.ReadAllText(_directory["my study/logs/seed-1.log"]), StringComparison.Ordinal);
        string model =
            Assert.Single(Directory.GetFiles(_directory["my study/results"], "model.safetensors", SearchOption.AllDirectories));
        Assert.Equal("the outcome", TrainedModel.Open(model).Card.Schema!.Label.Name);
    }

    [Theory]
    [InlineData("b=b.csv", 2, 2)]
    [InlineData("b=b.csv c", 2, 2)]
    [InlineData("b=b.csv c --masks", 3, 3)]
    [InlineData("b=b.csv c --set aggregation.rule=median", null, 3)]
    [InlineData("b=b.csv --set aggregation.encryption=none", null, 1)]
    [InlineData("--set run.rounds=3", null, 1)]
    public void Init_compresses_automatically_and_says_what_the_seed_node_sees(string options, int? maskedSitesMin, int quorum)
    {
        CliOutcome init =
            Run(["init", "--to", "study", "--label", "the outcome", "--model", "softmax", "a=a.csv", .. options.Split(' ')]);

        RunOptions run = TabularSettings.Reader.ReadAlone(ConfigurationLoader.Load(_directory["study/run.conf"], [])).Run;
        Assert.Equal((maskedSitesMin, quorum), (run.Encryption?.SitesMin, run.UploadsMin));
        Assert.Equal(maskedSitesMin is not null, init.Output.Contains("Updates are masked", StringComparison.Ordinal));
        Assert.Equal(maskedSitesMin is null, init.Output.Contains("sees each site's update", StringComparison.Ordinal));
        Assert.Equal((true, null), (run.AutomaticCompression, run.Local.ClipNorm));
    }

    [Theory]
    [InlineData("a=a.csv b=b.csv --label age --regression", true)]
    [InlineData("a b --no-run --set data.source=none", true)]
    [InlineData("a=a.csv b=b.csv c --label age --regression --masks --set node.policy.encryption-required=true", false)]
    [InlineData("a b", false)]
    public void Init_permits_unmasked_updates_of_own_data_unless_masks_are_demanded(string options, bool permits)
    {
        CliOutcome init = Run(["init", "--to", "study", .. options.Split(' ')]);

        Assert.True(init.Code == ExitCode.Done, init.Errors);
        Assert.Equal(permits, init.Output.Contains(UnmaskedNotice.OfInit, StringComparison.Ordinal));
        Assert.All(new LocalFederation(_directory["study"]).Validate().Nodes,
            node => Assert.Equal(permits, node.Rules.Permissions.HasFlag(SitePermissions.UnmaskedUpdates)));
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData(" --set data.centres=2", 2)]
    public void Sites_that_await_code_divide_its_data_only_on_request(string option, int parts)
    {
        CliOutcome init = Run($"init --to study a b --no-run --set data.source=none{option}".Split(' '));

        Assert.True(init.Code == ExitCode.Done, init.Errors);
        Assert.All(
            new LocalFederation(_directory["study"]).Validate().Nodes, node => Assert.Equal(parts, node.Federation.Data.Centres));
    }

    [Theory]
    [InlineData("logistic")]
    [InlineData("mlp")]
    public void Init_start_and_a_minimal_run_file_give_the_same_training(string kind)
    {
        Run("init", "--to", "study", "a=a.csv", "b=b.csv", "--label", "the outcome", "--model", kind);
        string[] stated = [$"model.kind={kind}", "data.label=\"the outcome\""];

        FederationOptions[] runs =
        [
            TabularSettings.Reader.ReadAlone(ConfigurationLoader.Load(_directory["study/run.conf"], [])),
            TabularSettings.Reader.ReadAlone(RemoteRun.Parse(new RemoteRun(TabularSettings.Reader, stated).Complete("first", 2))),
            TabularSettings.Reader.ReadAlone(RemoteRun.Parse([.. stated, "data.source=declared"])),
        ];

        Assert.All(runs, run =>
        {
            Assert.Equal((true, true, SplitKind.Shared), (run.IsAutomatic, run.Run.AutomaticCompression, run.Data.Split));
            Assert.True(run.Run.Encryption is { FollowsQuorum: true });
            Assert.Equal((runs[0].Run.Local, runs[0].Run.RoundsMax), (run.Run.Local, run.Run.RoundsMax));
        });
    }

    [Fact]
    public void Check_names_the_withdrawn_permission_only_for_a_run_that_excludes_masks()
    {
        const string Node = "study/kits/a/node.conf";
        Run("init", "--to", "study", "a=a.csv", "b=b.csv", "--label", "the outcome");
        File.WriteAllText(_directory["study/open.conf"], "include \"run.conf\"\naggregation.encryption = none");
        Assert.Equal(ExitCode.Done, Run("check", Node, "--run", "study/open.conf").Code);

        File.WriteAllText(_directory[Node], File.ReadAllText(_directory[Node]).Replace("+= unmasked-updates", "+= expressions"));
        CliOutcome declined = Run("check", Node, "--run", "study/open.conf");

        Assert.Equal((ExitCode.Failed, ExitCode.Done), (declined.Code, Run("check", Node, "--run", "study/run.conf").Code));
        Assert.Contains("unmasked-updates", declined.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("run")]
    [InlineData("simulate")]
    public void Contributions_turn_off_the_default_masks_but_not_stated_ones(string command)
    {
        Run("init", "--to", "study", "a=a.csv", "b=b.csv", "--label", "the outcome");
        string[] measuring = [command, "study", "--rounds", "3", "--contributions", "--json"];

        CliOutcome measured = Run(measuring);
        CliOutcome refused = Run([.. measuring, "--out", "own", "--set", "aggregation.encryption=auto"]);

        Assert.True(measured.Code == ExitCode.Done, measured.Errors);
        Assert.Contains("\"lossGain\"", measured.Output, StringComparison.Ordinal);
        Assert.Contains("contributions cannot be measured", refused.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void Up_for_a_script_fails_if_the_sites_decline_the_run()
    {
        Run("init", "--to", "study", "a=a.csv", "--label", "the outcome", "--set", "node.policy.runs=[other]", "--port", $"{FreePorts.Take()}");

        CliOutcome up = Run("up", "study", "--exit-when-run-ends");

        Assert.Equal(ExitCode.Failed, up.Code);
        Assert.Contains("a has declined the run: policy: runs", up.Output, StringComparison.Ordinal);
        Assert.Contains("cannot begin, because a site declined it", up.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void Up_names_the_one_site_whose_node_cannot_start()
    {
        Run("init", "--to", "study", "a=a.csv", "b=b.csv", "--label", "the outcome", "--port", $"{FreePorts.Take()}");
        File.WriteAllText(_directory["b.csv"], "age,weight,the outcome\n");

        CliOutcome up = Run("up", "study", "--exit-when-run-ends");

        Assert.Equal(ExitCode.Failed, up.Code);
        Assert.Contains("b exited with code 3", up.Errors, StringComparison.Ordinal);
        Assert.Contains("b.csv", File.ReadAllText(_directory["study/logs/b.log"]), StringComparison.Ordinal);
        Assert.DoesNotContain("b.csv", File.ReadAllText(_directory["study/logs/a.log"]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(new[] { 1, 1, 1 }, 16, "note: the sites' trainers use 3 of this machine's 16 cores", 5)]
    [InlineData(new[] { 4, 4, 4 }, 8, "warning: the sites' trainers have 12 threads", 2)]
    [InlineData(new[] { 2, 1, 1 }, 2, "warning: the sites' trainers have 4 threads", 1)]
    public void Following_the_advice_on_cores_ends_it(int[] threads, int cores, string beginning, int advised)
    {
        var federation = new LocalFederation("study");

        string? advice = CoreAdvice.Describe(threads, cores, federation);

        Assert.StartsWith(beginning, advice, StringComparison.Ordinal);
        Assert.Contains($"trainer.threads = {advised} ", advice, StringComparison.Ordinal);
        Assert.Null(CoreAdvice.Describe([advised, advised, advised], cores, federation));
    }

    private CliOutcome Run(params string[] arguments) => CliProcess.Run(_directory.Path, arguments);
}
