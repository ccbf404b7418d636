using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using FedActors.Cli.Processes;
using FedActors.Runs.Jobs;
using FedActors.Runs.Local;
using FedActors.Runs.Messages;
using FedActors.Runs.Tabular;
using FedActors.Simulation.Scenarios;
using Shared;

namespace FedActors.Cli.Tests.Rehearsal;

/// <summary>Tests <c>run</c> and <c>simulate</c> on a folder whose sites review the run and keep ledgers.</summary>
public sealed class FolderRehearsalTests : IDisposable
{
    private const string Trees = "--label died --model trees --set model.trees.count=3";
    private const string Linear = "--label died --set run.rounds=4";
    private const string Glm = "--analysis glm --family binomial --formula died~age+pressure";
    private const string Private = "--label died --model logistic --epsilon 3 --confirm-public";
    private const string Unknown = "data.ignored names \"kidney\", but no site offers such a column.";

    private readonly WorkDirectory _directory = new();
    private readonly List<string> _warnings = [];

    public FolderRehearsalTests()
    {
        Write("north", 300);
        Write("south", 300);
        Write("east", 200);
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Run_simulate_and_up_say_the_same_of_a_tiny_site_and_save_one_scored_model()
    {
        Write("east", 4);
        Init("--label died --model auto");

        string[] outputs =
            [Run("run study --out ran"), Run("simulate study --out simulated"), Run("up study --exit-when-run-ends")];

        Assert.All(outputs, output =>
        {
            Assert.Contains("Candidates on 540 validation rows", output);
            Assert.Contains("scored on 60 test rows", output);
            Assert.Contains("the rows of east are not used", output);
            Assert.DoesNotContain("east holds back", output);
        });
        string[] directories = ["ran", "simulated", "study/results/study"];
        Assert.Single(directories.Select(each => $"{ReadJson($"{each}/result.json")["modelDigest"]!}").Distinct());
        Assert.All(directories, each => Run($"predict --model {each}/model.safetensors --data north.csv"));
        Assert.False(Directory.Exists(_directory["ran/ledgers"]));
    }

    [Fact]
    public void A_site_that_withholds_only_its_counts_by_class_is_in_the_score()
    {
        Write("south", 70);
        Write("east", 4);
        Init($"{Linear} --set aggregation.encryption=none");

        string output = Run("simulate study");

        Assert.Contains("Only 1 of 3 sites gave counts by class", output);
        Assert.Contains("% on 37 test rows of 2 of 3 sites, the model of round", output);
        Assert.Contains("the score omits the test rows of east.", output);
    }

    [Fact]
    public void A_drill_does_not_count_a_tiny_site()
    {
        Write("east", 4);
        Init(Trees);

        Assert.Contains("but found 2. Sites that decline or have too few rows do not count: east.",
            Try("simulate study --drill").Errors);
    }

    [Theory]
    [InlineData(Linear)]
    [InlineData(Trees)]
    [InlineData(Glm)]
    [InlineData(Private)]
    public void A_rehearsal_saves_its_model_changes_no_file_and_warns_of_no_setting(string model)
    {
        Init(model);
        string before = HashFolder();

        foreach (string command in (string[])["run", "simulate"])
        {
            string output = Run($"{command} study --out {command}");

            Assert.Single(Regex.Matches(output, "this rehearsal assumes"));
            Assert.DoesNotMatch("does not apply|no effect|declines", output);
            Run($"predict --model {Assert.Single(Directory.GetFiles(_directory[command], "*.safetensors"))} --data north.csv");
        }

        Assert.Equal(before, HashFolder());
        Assert.Contains("is not empty", Try("simulate study --out run").Errors);
    }

    [Theory]
    [InlineData(Linear)]
    [InlineData(Trees)]
    [InlineData(Glm)]
    [InlineData(Private)]
    public void An_ignored_column_that_no_site_has_is_refused_but_one_that_a_single_site_has_is_not(string model)
    {
        Init(model);
        Assert.Contains(Unknown, Regex.Replace(Try("simulate study --set data.ignored=[kidney]").Errors, @"\s+", " "));

        string[] lines = File.ReadAllLines(_directory["east.csv"]);
        File.WriteAllLines(_directory["east.csv"], lines.Select((line, row) => $"{line},{(row == 0 ? "kidney" : $"{row % 7}")}"));
        Run("simulate study --set data.ignored=[kidney] --out out");
        Run($"predict --model {Assert.Single(Directory.GetFiles(_directory["out"], "*.safetensors"))} --data north.csv");
    }

    [Theory]
    [InlineData(Linear)]
    [InlineData(Trees)]
    [InlineData(Glm)]
    [InlineData(Private)]
    public void A_site_declines_if_its_own_settings_withhold_or_group_by_a_column_that_it_lacks(string model)
    {
        Init(model);
        string file = _directory["study/kits/north/node.conf"], settings = File.ReadAllText(file);
        string[] mistakes = ["data.csv.ignored = [kidney]", "data.csv.group = kidney", "data.ignored = [kidney]"];
        foreach (string setting in mistakes)
        {
            File.WriteAllText(file, $"{settings}\n{setting}\n");

            CliOutcome outcome = Try("simulate study");

            Assert.True(outcome.Code != 0 && outcome.Errors.Contains("north"), $"{setting}: {outcome.Errors}");
        }
    }

    [Theory]
    [InlineData("data.ignored=[kidney]", "no site offers such a column")]
    [InlineData("run.sites=[north,south]", "run.sites: it has no effect")]
    public void Init_and_up_refuse_a_restriction_without_effect(string setting, string error)
    {
        CliOutcome init = Try(FormatInit($"{Linear} --set {setting}"));
        Init(Linear);
        File.AppendAllLines(_directory["study/run.conf"], [setting]);

        CliOutcome up = Try("up study --exit-when-run-ends");

        Assert.All([init.Errors, up.Output + up.Errors], text => Assert.Contains(error, Regex.Replace(text, @"\s+", " ")));
        Assert.NotEqual(0, up.Code);
    }

    [Fact]
    public void Init_withholds_a_column_that_only_one_file_has_and_refuses_a_name_that_none_has()
    {
        string[] lines = File.ReadAllLines(_directory["east.csv"]);
        File.WriteAllLines(_directory["east.csv"], lines.Select((line, row) => $"{line},{(row == 0 ? "kidney" : $"{row % 7}")}"));

        Assert.Contains("\"liver\" is to be left out", Try(FormatInit($"{Glm} --set data.csv.ignored=[liver]")).Errors);
        Init($"{Glm} --set data.csv.ignored=[kidney]");

        Assert.DoesNotContain("declines", Run("simulate study"));
    }

    [Fact]
    public void A_run_that_has_begun_only_warns_of_a_restriction_without_effect()
    {
        Init(Linear);
        Run("up study --exit-when-run-ends");
        File.AppendAllLines(_directory["study/run.conf"], ["project = heart"]);

        Run("up study --exit-when-run-ends");

        Assert.Contains("project has no effect", File.ReadAllText(_directory["study/logs/seed-1.log"]));
    }

    [Fact]
    public void A_folder_with_generated_data_runs_without_a_warning_on_its_settings()
    {
        Run("init --to trial north south east");

        Assert.All((string[])["run", "simulate"], command =>
            Assert.DoesNotMatch("does not apply|no effect", Run($"{command} trial --rounds 2 --out {command}")));
    }

    [Theory]
    [InlineData(Linear, "data.columns=[age,presure]")]
    [InlineData(Linear, "data.ignored=[presure]")]
    [InlineData(Trees, "data.where=presure>0")]
    [InlineData(Trees, "data.time-column=presure")]
    [InlineData(Glm, "analysis.formula=died~presure")]
    public void A_mistyped_column_is_refused_with_the_nearest_name(string model, string setting)
    {
        Init(model);

        Assert.All((string[])["run", "simulate"], command =>
            Assert.Contains("Did you mean \"pressure\"?", Try($"{command} study --set {setting}").Errors));
        Assert.False(Directory.Exists(_directory["runs/study"]));
    }

    [Theory]
    [InlineData(Linear)]
    [InlineData(Trees)]
    public void A_site_that_declines_stops_the_run_unless_the_others_suffice_and_they_keep_their_numbers(string model)
    {
        Write("west", 200);
        Init($"west=west.csv {model}");
        File.AppendAllLines(_directory["study/kits/north/node.conf"], ["node.policy.runs = [another]"]);
        const string Declines = "north declines the run: policy: runs";

        Assert.Matches($"cannot begin.* {Declines}", Try("simulate study").Errors);
        Assert.Contains(Declines, Run("run study --set run.members-expected=3 --set run.uploads-min=2"));

        // West has the last number in both engines.
        string output = Run("simulate study --set run.members-expected=3 --set run.uploads-min=2 --set run.deadline=5s "
            + "--set faults.script=[{at=0.3s,kind=centre-crash,centre=3,duration=1d}]");
        Assert.Contains(Declines, output);
        Assert.Matches("warning: [^.]*west", output);
    }

    [Fact]
    public void A_stopped_run_resumes_with_its_sites_ledgers_and_gives_the_same_model()
    {
        Init(Trees);
        Run("run study --out whole");
        (string path, ScenarioOverrides overrides) = FolderRehearsal.Open(_directory["study"], new());
        var runner = new InProcessRunner(
            LocalStudies.AndTraining, new() { OutputDirectory = _directory["resumed"] }, MessageSink.None);
        using (LocalRunHandle run = runner.Start(new RunJob { File = path, Overrides = overrides }, Cancellation))
        {
            Assert.Null(((LocalStudyResult)run.Wait(round => StopAt(run, round.Round == 4), Cancellation)).Study);
        }

        Run("run study --out resumed --resume");

        Assert.Equal($"{ReadJson("whole/result.json")["modelDigest"]!}", $"{ReadJson("resumed/result.json")["modelDigest"]}");
    }

    [Fact]
    public void Sites_that_keep_their_ledgers_withhold_a_new_row_from_the_next_run()
    {
        Init(Glm);
        long CountRows(string name, string? ledgers) => Rehearse(name, ledgers).Study!.Result.Participants.Analysed!.Value;

        Assert.Equal(800, CountRows("first", "ledgers"));
        Write("north", 301);

        Assert.Equal(801, CountRows("second", ledgers: null));
        Assert.InRange(CountRows("second", "ledgers"), 790, 800);
        Assert.Contains(_warnings, warning => Regex.IsMatch(warning, "^north: .* excluded from this run"));
    }

    [Fact]
    public void Sites_that_keep_their_ledgers_refuse_a_run_without_one_that_has_not_consented()
    {
        Write("west", 200);
        Init($"west=west.csv {Glm}");
        File.AppendAllText(_directory["study/kits/west/node.conf"], "\nnode.policy.permissions = [expressions]\n");
        Assert.NotNull(Rehearse("first", "ledgers").Study);

        LocalStudyResult second = Rehearse("second", "ledgers", "run.sites=[north,south,east]");

        Assert.Contains("reveals the contribution of west", second.Failure);
    }

    [Fact]
    public void Sites_that_keep_their_ledgers_run_out_of_budget()
    {
        Init(Private);
        Assert.NotNull(Rehearse("first", "ledgers").Study);

        Exception? refusal = Record.Exception(() => Rehearse("second", "ledgers", "seed=2"));

        Assert.Contains("declines the run: policy: budget", refusal?.Message);
    }

    [Fact]
    public void Ledgers_are_not_kept_in_a_directory_that_no_rehearsal_has_created()
    {
        Init(Glm);
        string before = HashFolder();

        Assert.Contains("no rehearsal has written", Record.Exception(() => Rehearse("first", "study/kits"))?.Message);
        Assert.Equal(before, HashFolder());
    }

    [Fact]
    public void Crashes_of_sites_with_ledgers_give_the_same_result_on_any_number_of_threads()
    {
        Init("--label died --model trees --set model.trees.count=10");
        string Simulate(int threads) => Run($"simulate study --threads {threads} --json --set faults.vanish.probability=0.1 "
            + "--set faults.vanish.returns-after=1s", withErrors: false);

        string result = Simulate(threads: 1);

        Assert.Equal(result, Simulate(threads: 4));
        Assert.NotEqual(Run("simulate study --json", withErrors: false), result);
    }

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private static void StopAt(LocalRunHandle run, bool isDue)
    {
        if (isDue)
        {
            run.Stop(Cancellation);
        }
    }

    private LocalStudyResult Rehearse(string name, string? ledgers, params string[] settings)
    {
        (string path, ScenarioOverrides overrides) = FolderRehearsal.Open(_directory["study"], new()
        {
            Settings = [$"name={name}", .. settings], Ledgers = ledgers is null ? null : _directory[ledgers],
        });
        var runner = new SimulationRunner(
            LocalStudies.AndTraining,
            new MessageSink((kind, text) => _warnings.AddRange(kind == MessageKind.Warning ? [text] : [])));
        using LocalRunHandle run = runner.Start(new RunJob { File = path, Overrides = overrides }, Cancellation);
        run.ComparesSites = false;
        return (LocalStudyResult)run.Wait(cancellation: Cancellation);
    }

    private void Write(string site, int rows)
    {
        var random = new Random(site[0]);
        IEnumerable<string> lines = Enumerable.Range(0, rows).Select(_ => random.Next(20, 90))
            .Select(age => $"{age},{age + random.Next(60, 120)},{(random.Next(100) < age ? "yes" : "no")}");
        File.WriteAllLines(_directory[$"{site}.csv"], lines.Prepend("age,pressure,died"));
    }

    private string HashFolder() => string.Join('\n',
        from path in Directory.GetFileSystemEntries(_directory["study"], "*", SearchOption.AllDirectories).Order()
        select File.Exists(path) ? $"{path} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)))}" : path);

    private JsonNode ReadJson(string file) => JsonNode.Parse(File.ReadAllText(_directory[file]))!;

    private static string FormatInit(string options) =>
        $"init --to study --port {FreePorts.Take()} north=north.csv south=south.csv east=east.csv {options}";

    private void Init(string options) => Run(FormatInit(options));

    private CliOutcome Try(string command) => CliProcess.Run(_directory.Path, command.Split(' '));

    /// <summary>Returns the output on one line, because paragraphs are wrapped.</summary>
    private string Run(string command, bool withErrors = true)
    {
        CliOutcome outcome = Try(command);
        Assert.True(outcome.Code == 0, outcome.Output + outcome.Errors);
        return Regex.Replace(outcome.Output + (withErrors ? outcome.Errors : ""), @"\s+", " ");
    }
}
